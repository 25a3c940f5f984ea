import { startNode } from 'synod/node';
import { queue } from './queue.mjs';

const node = await startNode({ machine: queue, folder: 'queue-data' });
await node.submit('add send the invoice');
console.log(await node.read('list'));
await node.stop();
