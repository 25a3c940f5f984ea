import { once } from 'node:events';
import type { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from '../node/interfaces.ts';
import type { Address } from './connection.ts';

/** A server cannot listen on its address. A later start may succeed. */
export class AddressError extends Error {
  override name = 'AddressError';
}

/** At boot a service may start before the machine has its address, or can resolve a name. */
const NOT_YET = new Set(['EADDRNOTAVAIL', 'ENOTFOUND', 'EAI_AGAIN']);
/** The interval and the number of attempts, which take ten seconds. After that a service manager may restart the node. */
const ATTEMPTS = { pause: 500, most: 20 };

/**
 * Begins to listen, as soon as the address is available.
 *
 * @throws AddressError if it is not available in time, or the port is in use or reserved
 */
export async function listen(server: Server, address: Address, warn: Log = () => {}): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const listening = once(server.listen(address.port, address.host), 'listening');
    const error = await listening.then(() => null).catch((error: NodeJS.ErrnoException) => error);
    if (!error) break;
    if (!NOT_YET.has(error.code ?? '') || attempt === ATTEMPTS.most)
      throw new AddressError(`${address.host}: ${reasonOf(error, address)}`);
    if (attempt === 1) warn('the address is not available yet: retrying', { error: error.message });
    await sleep(ATTEMPTS.pause);
  }
  server.on('error', ({ message }) => warn('a connection cannot be accepted', { error: message }));
}

function reasonOf({ code, message }: NodeJS.ErrnoException, { port }: Address): string {
  if (code === 'EADDRINUSE') return `port ${port} is already in use`;
  if (code === 'EACCES') return `port ${port} is reserved for the administrator`;
  return `cannot listen on port ${port}: ${message}`;
}
