import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { mapValues } from '../../collections.ts';
import { InputError } from '../../input-error.ts';

/** The files of a TLS configuration, or their contents. */
type Pem = { readonly cert: string; readonly key: string; readonly ca?: string };

export interface Renewable {
  /** Returns the credentials for a new connection. The result is the same object until they are renewed. */
  readonly latest?: () => Pem;
}

const READ_INTERVAL_MS = 1000;
const EXPIRY_WARNING_MS = 14 * 86_400_000;

/** A TLS configuration whose files may be replaced while the node runs. */
export class CertificateFiles<T extends Pem> {
  private readonly files: T;
  private contents: T;
  private readAtMs = performance.now();
  private problem: string | undefined;

  /** @throws InputError if the files are invalid */
  constructor(files: T) {
    this.files = files;
    this.contents = readCertificates(files);
  }

  get credentials(): T & Renewable {
    return { ...this.contents, latest: () => this.refresh() };
  }

  listWarnings(now: number = Date.now()): string[] {
    const contents = this.refresh();
    const expiring = (['cert', 'ca'] as const).flatMap((name) => {
      const text = contents[name];
      const expiry = text === undefined ? Infinity : Date.parse(new X509Certificate(text).validTo);
      if (expiry - now > EXPIRY_WARNING_MS) return [];
      return `the certificate ${this.files[name]} ${expiry < now ? 'expired' : 'expires'} at ${new Date(expiry).toISOString()}: replace the file`;
    });
    return this.problem ? [...expiring, `the previous certificate stays in use: ${this.problem}`] : expiring;
  }

  private refresh(): T {
    if (performance.now() - this.readAtMs < READ_INTERVAL_MS) return this.contents;
    this.readAtMs = performance.now();
    try {
      if (!isDeepStrictEqual(mapValues<string, string>(this.files, readText), this.contents))
        this.contents = readCertificates(this.files);
      this.problem = undefined;
    } catch (error) {
      // A renewal may have replaced the certificate, but not yet its key.
      this.problem = (error as Error).message;
    }
    return this.contents;
  }
}

/**
 * Reads and validates the PEM files of a TLS configuration: a certificate, its private key and, for
 * connections between nodes, the certificate of the authority.
 *
 * @returns an object like `files`, with the contents of each file in place of its path
 * @throws InputError if a file cannot be read or is malformed, or if the key does not match the certificate
 */
export function readCertificates<T extends Pem>(files: T): T {
  const contents = mapValues<string, string>(files, readText) as T;
  const { cert, key, ca } = contents;
  validatePem(`${files.cert}: expected a certificate`, () => createSecureContext({ cert }));
  validatePem(`${files.key}: expected the key of ${files.cert}`, () => createSecureContext({ cert, key }));
  if (ca !== undefined) validatePem(`${files.ca}: expected a certificate`, () => new X509Certificate(ca));
  return contents;
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new InputError(`${path}: ${(error as Error).message}`);
  }
}

/** Calls `parse`, and turns an error of OpenSSL into an InputError that starts with `expected`. */
function validatePem(expected: string, parse: () => unknown): void {
  try {
    parse();
  } catch (error) {
    const { reason, message } = error as Error & { readonly reason?: string };
    throw new InputError(`${expected} in PEM format (${reason ?? message})`);
  }
}
