import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { mapValues } from '../../../../src/support/collections.ts';
import { InputError } from '../../../../src/support/input-error.ts';

/** The files of a TLS configuration, or their contents. */
type Pem = { readonly cert: string; readonly key: string; readonly ca?: string };

export interface Renewable {
  /** Returns the credentials for a new connection. The result is the same object until they are renewed. */
  readonly latest?: () => Pem;
}

/** The identifiers of the extended key usages serverAuth and clientAuth. A node both accepts and dials. */
const PEER_PURPOSES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];
const READ_INTERVAL_MS = 1000;
const EXPIRY_WARNING_MS = 14 * 86_400_000;

/** A TLS configuration whose files may be replaced while the node runs. */
export class CertificateFiles<T extends Pem> {
  private readonly files: T;
  private contents: T;
  private readAtMs = performance.now();
  private problem: string | undefined;
  /** Why the other end would refuse the certificate that is in use. */
  private trustProblem: string | undefined;
  /** Parsing a long file of authorities is too slow to repeat for each status. */
  private expiries: { readonly cert: number; readonly ca: number };

  /** @throws InputError if the files are invalid */
  constructor(files: T) {
    this.files = files;
    this.contents = readCertificates(files);
    this.expiries = findExpiries(this.contents);
    this.trustProblem = findTrustProblem(files, this.contents);
  }

  get credentials(): T & Renewable {
    return { ...this.contents, latest: () => this.refresh() };
  }

  listWarnings(now: number = Date.now()): string[] {
    this.refresh();
    const warnings = (['cert', 'ca'] as const).flatMap((name) => {
      const expiry = this.expiries[name];
      if (expiry - now > EXPIRY_WARNING_MS) return [];
      return `the certificate ${this.files[name]} ${expiry < now ? 'expired' : 'expires'} at ${new Date(expiry).toISOString()}: replace the file`;
    });
    if (this.trustProblem && this.files.ca !== undefined)
      warnings.push(`peers with the same authorities will refuse this node: ${this.trustProblem}`);
    if (this.problem) warnings.push(`the previous certificate stays in use: ${this.problem}`);
    return warnings;
  }

  private refresh(): T {
    if (performance.now() - this.readAtMs < READ_INTERVAL_MS) return this.contents;
    this.readAtMs = performance.now();
    // A certificate that was not yet valid may be valid by now.
    this.trustProblem &&= findTrustProblem(this.files, this.contents);
    try {
      if (!isDeepStrictEqual(mapValues<string, string>(this.files, readText), this.contents)) {
        const renewed = readCertificates(this.files);
        // Files that work are not given up for files that the peers would refuse.
        const problem = findTrustProblem(this.files, renewed);
        if (problem && !findTrustProblem(this.files, this.contents)) throw new InputError(problem);
        this.contents = renewed;
        this.trustProblem = problem;
        this.expiries = findExpiries(renewed);
      }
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
 * @throws InputError if a file cannot be read or is malformed, if the key does not match the certificate, or if
 *   a certificate for peers has expired
 */
export function readCertificates<T extends Pem>(files: T): T {
  const contents = mapValues<string, string>(files, readText) as T;
  const { cert, key, ca } = contents;
  // OpenSSL takes an empty text for an absent option, and accepts a key of another type than the certificate's.
  const own = validatePem(`${files.cert}: expected a certificate`, () => {
    createSecureContext({ cert });
    return parseCertificates(cert)[0]!;
  });
  validatePem(`${files.key}: expected the key of ${files.cert}`, () => {
    createSecureContext({ cert, key });
    if (!own.checkPrivateKey(createPrivateKey(key))) throw new Error('key values mismatch');
  });
  if (ca === undefined) return contents;
  const authorities = validatePem(`${files.ca}: expected a certificate`, () => parseCertificates(ca));
  if (hasExpired(own)) throw new InputError(`${files.cert}: the certificate expired at ${own.validTo}`);
  if (authorities.every(hasExpired)) throw new InputError(`${files.ca}: every certificate has expired`);
  return contents;
}

/** Returns the certificates of a file. Throws if the file has none, or if one is damaged or cut off. */
function parseCertificates(text: string | undefined): X509Certificate[] {
  if (text === undefined) return [];
  const blocks = text
    .split(/(?=-----BEGIN )/)
    .filter((block) => /^-----BEGIN (?![A-Z ]*(KEY|PARAMETERS|CRL)-)/.test(block));
  if (blocks.length === 0) throw new Error('no start line');
  return blocks.map((block) => new X509Certificate(block));
}

/** Returns the time at which any certificate of each file first expires. */
function findExpiries({ cert, ca }: Pem) {
  const findEarliest = (text: string | undefined) =>
    Math.min(...parseCertificates(text).map(({ validTo }) => Date.parse(validTo)));
  return { cert: findEarliest(cert), ca: findEarliest(ca) };
}

const hasExpired = ({ validTo }: X509Certificate): boolean => Date.parse(validTo) < Date.now();

/** Returns why a node with the same authorities would refuse a well-formed certificate now. */
function findTrustProblem(files: Pem, { cert, ca }: Pem): string | undefined {
  const chain = parseCertificates(cert);
  const { validFrom, validTo, keyUsage: purposes } = chain[0]!;
  if (Date.now() < Date.parse(validFrom) || Date.now() > Date.parse(validTo))
    return `${files.cert}: the certificate is valid only from ${validFrom} to ${validTo}`;
  if (ca === undefined) return undefined;
  if (purposes && !PEER_PURPOSES.every((purpose) => purposes.includes(purpose)))
    return `${files.cert}: the certificate must allow both serverAuth and clientAuth`;
  const authorities = parseCertificates(ca).filter((authority) => !hasExpired(authority));
  const isSigned = chain.some((link) => authorities.some(({ publicKey }) => link.verify(publicKey)));
  return isSigned ? undefined : `${files.cert}: the certificate is not signed by an authority in ${files.ca}`;
}

function readText(path: string): string {
  // Node's own options take the text, and an error that quoted it would put a private key into the logs.
  if (path.includes('-----BEGIN'))
    throw new InputError('tls: expected the paths of PEM files, not their text');
  try {
    // Reading a pipe would block the node.
    if (statSync(path, { throwIfNoEntry: false })?.isFIFO()) throw new Error('expected a file, not a pipe');
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new InputError(`${path}: ${(error as Error).message}`);
  }
}

/** Calls `parse`, and turns an error of OpenSSL into an InputError that starts with `expected`. */
function validatePem<T>(expected: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    const { reason, message } = error as Error & { readonly reason?: string };
    throw new InputError(`${expected} in PEM format (${reason ?? message})`);
  }
}
