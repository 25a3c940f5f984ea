import { once } from 'node:events';
import type { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from '../contracts/interfaces.ts';
import type { Address } from './connection.ts';

/** Thrown if a server cannot listen on its address. Restarting the node later may succeed. */
export class AddressError extends Error {
  override name = 'AddressError';
}

/**
 * The errors that occur at boot, if the node starts before the machine has its address or can resolve names.
 */
const TRANSIENT_ERROR_CODES = new Set(['EADDRNOTAVAIL', 'ENOTFOUND', 'EAI_AGAIN']);
/**
 * The attempts take ten seconds in all. After that the node gives up, and a service manager may restart it.
 */
const MAX_ATTEMPTS = 20;
const RETRY_DELAY_MS = 500;

/**
 * Makes a server listen on an address, and retries for a while if the address is not available yet.
 *
 * @throws AddressError if the address does not become available in time, or the port is in use or reserved
 */
export async function listen(server: Server, address: Address, warn: Log = () => {}): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const listening = once(server.listen(address.port, address.host), 'listening');
    const error = await listening.then(() => null).catch((error: NodeJS.ErrnoException) => error);
    if (!error) break;
    if (!TRANSIENT_ERROR_CODES.has(error.code ?? '') || attempt === MAX_ATTEMPTS)
      throw new AddressError(`${address.host}: ${describeListenError(error, address)}`);
    if (attempt === 1) warn('the address is not available yet: retrying', { error: error.message });
    await sleep(RETRY_DELAY_MS);
  }
  server.on('error', ({ message }) => warn('a connection cannot be accepted', { error: message }));
}

function describeListenError({ code, message }: NodeJS.ErrnoException, { port }: Address): string {
  if (code === 'EADDRINUSE') return `port ${port} is already in use`;
  if (code === 'EACCES') return `port ${port} is reserved for the administrator`;
  return `cannot listen on port ${port}: ${message}`;
}
