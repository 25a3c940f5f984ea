import { expect, test } from 'vitest';
import { paxos } from '../../spec/model/system.ts';
import { multiPaxos } from '../../spec/multi-paxos/model/multi-paxos.ts';

test.each([
  ['refusal-heeded', paxos({}), paxos({ nacks: true })],
  ['refusal-justified', multiPaxos({}), multiPaxos({ nacks: true })],
  ['refusal-deposes', multiPaxos({}), multiPaxos({ nacks: true })],
  ['above-refusal', multiPaxos({}), multiPaxos({ election: 'asynchronous' })],
  ['decisions-known', multiPaxos({}), multiPaxos({ replicas: 1, learning: 'distinguished' })],
  ['within-window', multiPaxos({}), multiPaxos({ window: 1 })],
  ['reports-proposed', multiPaxos({ leaders: 1 }), multiPaxos({})],
  ['quorum-elects', multiPaxos({ replicas: 1, window: 1, reconfigure: 'a1,a2,a4' }), multiPaxos({})],
])('%s is ticked only in a configuration in which it can fail', (name, cannotFail, canFail) => {
  const reasonIn = ({ properties }: typeof canFail) =>
    properties.find((property) => property.name === name)?.notApplicable;
  expect(reasonIn(cannotFail)).toMatch(/^needs /);
  expect(reasonIn(canFail)).toBeUndefined();
});
