import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { backup, type Machine, startNode } from 'synod/node';

const machine: Machine<number> = {
  name: 'counter',
  initial: 0,
  apply: (count, command) => ({ state: count + Number(command), reply: 'OK' }),
  query: (count) => String(count),
};

const home = mkdtempSync(join(tmpdir(), 'counter-'));
// Without the option `peers`, the node is a cluster of one.
const node = await startNode({ machine, folder: join(home, 'data') });
await node.submit('+5');
console.log(await node.read('count')); // 5
await backup(node, join(home, 'backup.json'));
await node.stop();
rmSync(home, { recursive: true });
