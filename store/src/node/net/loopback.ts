import { BlockList, isIPv6 } from 'node:net';
import { parseHostAndPort } from '../contracts/interfaces.ts';

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8);
LOOPBACK.addAddress('::1', 'ipv6');

/** Returns whether a host is certainly this machine. An IPv4 address may be mapped into IPv6. */
export const isLoopback = (host: string): boolean =>
  host === 'localhost' || LOOPBACK.check(host, isIPv6(host) ? 'ipv6' : 'ipv4');

/** Returns the first `host:port` through which data may leave this machine. */
export const findRemoteAddress = (addresses: readonly (string | undefined)[]): string | undefined =>
  addresses.find((address) => address !== undefined && !isLoopback(parseHostAndPort(address).host));
