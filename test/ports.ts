/**
 * Ports for the servers of tests. A port is unused until its server starts, and again while a test restarts that server.
 * Each process therefore owns a block of ports, which it claims by listening on the block's first port until it exits.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

/**
 * `fetch` refuses some ports up to 10080. The programs in fixtures/released have fixed ports above 20,000, and the
 * operating system gives still higher ports to outgoing connections.
 */
const PORTS = { first: 10_100, last: 20_000 };
const PORTS_PER_BLOCK = 300;

function tryToListen(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, '127.0.0.1');
  return once(server, 'listening').then(
    () => server,
    () => undefined,
  );
}

async function isFree(port: number): Promise<boolean> {
  const server = await tryToListen(port);
  if (server) await once(server.close(), 'close');
  return server !== undefined;
}

async function claimBlock(): Promise<number> {
  for (let first = PORTS.first; first + PORTS_PER_BLOCK <= PORTS.last; first += PORTS_PER_BLOCK) {
    const server = await tryToListen(first);
    server?.unref();
    if (server) return first;
  }
  throw new Error(`all blocks of the ports ${PORTS.first} to ${PORTS.last} are taken`);
}

let block: Promise<number> | undefined;
let triedPorts = 0;

/** Returns free ports that no other process of the tests will use. A port comes again only after the rest of its block. */
export async function freePorts(count: number): Promise<number[]> {
  block ??= claimBlock();
  const first = await block;
  const ports = new Set<number>();
  for (let attempt = 0; ports.size < count; attempt++) {
    if (attempt === PORTS_PER_BLOCK) throw new Error(`the block at port ${first} lacks ${count} free ports`);
    const port = first + (++triedPorts % PORTS_PER_BLOCK);
    if (await isFree(port)) ports.add(port);
  }
  return [...ports];
}

/**
 * Returns a value for `synod cluster --port`. The nodes take consecutive ports from that value, and from 100 and 200 above
 * it, so a port from `freePorts` could lead them into the block of another process.
 */
export async function freeClusterPort(nodeCount: number): Promise<number> {
  block ??= claimBlock();
  const first = await block;
  const offsets = [0, 100, 200].flatMap((base) =>
    Array.from({ length: nodeCount }, (_, node) => base + node),
  );
  for (let port = first + 1; port + Math.max(...offsets) < first + PORTS_PER_BLOCK; port++) {
    const areFree = await Promise.all(offsets.map((offset) => isFree(port + offset)));
    if (areFree.every(Boolean)) return port;
  }
  throw new Error(`the block at port ${first} has no room for a cluster of ${nodeCount} nodes`);
}
