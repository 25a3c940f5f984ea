import { assertMultiPaxosSample, assertRaftSample } from 'synod';
import { test } from 'vitest';
import { createServer } from './multi-paxos-wrapper.ts';
import { createServer as createRaftServer } from './raft-wrapper.ts';

test('my server is Multi-Paxos', () => assertMultiPaxosSample(createServer), 600_000);

test('my server is Raft', () => assertRaftSample(createRaftServer), 600_000);
