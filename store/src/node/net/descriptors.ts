import { spawnSync } from 'node:child_process';

let maxDescriptors: number | undefined;

/**
 * Returns how many connections each server of a node may have open. They leave over a quarter of the process's file
 * descriptors free, because a node stops if it cannot open a file.
 */
export function getConnectionLimits(): Readonly<Record<'clients' | 'peers' | 'http', number>> {
  // Node.js has no getrlimit. Windows has neither the shell nor the limit.
  maxDescriptors ??=
    Number(spawnSync('/bin/sh', ['-c', 'ulimit -n'], { encoding: 'utf8' }).stdout) || Infinity;
  const share = (fraction: number) => Math.floor(fraction * (maxDescriptors as number));
  return { clients: share(1 / 2), peers: share(1 / 8), http: share(1 / 16) };
}
