import { createInterface } from 'node:readline';
import { startNode } from 'synod/node';
import { queue } from './queue.mjs';

const [id, flag] = process.argv.slice(2);
const node = await startNode({
  machine: queue,
  id,
  folder: `queue-${id}`,
  peers: { n1: '127.0.0.1:7101', n2: '127.0.0.1:7102', n3: '127.0.0.1:7103' },
  key: process.env.QUEUE_KEY,
  firstStart: flag === '--first-start',
});

for await (const line of createInterface({ input: process.stdin })) {
  const reply = line === 'list' ? node.read(line) : node.submit(line);
  console.log(await reply.catch((error) => error.message));
}
await node.stop();
