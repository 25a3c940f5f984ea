import { assertMultiPaxosSample, assertRaftSample, assertService, wrapService } from 'synod';
import { test } from 'vitest';
import { inputs, model } from './counter.ts';
import { startMultiPaxos } from './multi-paxos-service.ts';
import { startRaft } from './raft-service.ts';

const onMultiPaxos = { start: startMultiPaxos, model, inputs };
const onRaft = { start: startRaft, model, inputs };

test('the counter works on Multi-Paxos', () => assertService(onMultiPaxos), 600_000);

test('the counter works on Raft', () => assertService(onRaft), 600_000);

test(
  'my server is Multi-Paxos',
  () => assertMultiPaxosSample(wrapService('multi-paxos', onMultiPaxos)),
  600_000,
);

test('my server is Raft', () => assertRaftSample(wrapService('raft', onRaft)), 600_000);
