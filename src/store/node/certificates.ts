import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { mapValues } from '../../collections.ts';
import { InputError } from '../../input-error.ts';

/**
 * Reads a certificate, its key and, between nodes, that of the authority, from PEM files.
 *
 * @throws InputError if a file cannot be read, or does not fit the others
 */
export function readCertificates<T extends { cert: string; key: string; ca?: string }>(files: T): T {
  const read = mapValues<string, string>(files, textOf) as T;
  const { cert, key, ca } = read;
  attempt(`${files.cert}: expected a certificate`, () => createSecureContext({ cert }));
  attempt(`${files.key}: expected the key of ${files.cert}`, () => createSecureContext({ cert, key }));
  if (ca !== undefined) attempt(`${files.ca}: expected a certificate`, () => new X509Certificate(ca));
  return read;
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new InputError(`${path}: ${(error as Error).message}`);
  }
}

function attempt(expected: string, use: () => unknown): void {
  try {
    use();
  } catch (error) {
    const { reason, message } = error as Error & { readonly reason?: string };
    throw new InputError(`${expected} in PEM format (${reason ?? message})`);
  }
}
