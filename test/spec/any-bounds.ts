/** Draws small configurations of the built-in systems, including 0 and 1 of each bound that allows them. */
import * as fc from 'fast-check';

const oneOf = fc.constantFrom;
const sometimes = <T>(...values: T[]) =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: 2 }, oneOf(...values));
const ballots = oneOf([1], [2], [3], [1, 1], [1, 1], [2, 1], [1, 2], [1, 1, 1]);
const common = {
  acceptors: oneOf(1, 1, 1, 2),
  ballots,
  crashes: oneOf(0, 0, 1),
  nacks: fc.boolean(),
  learning: sometimes('distinguished'),
};

const log = {
  ...common,
  replicas: oneOf(0, 1, 1, 1, 2),
  slots: oneOf(1, 2, 2, 3),
  window: oneOf(undefined, 1, 1, 2),
  commands: oneOf(1, 2, 3),
  requests: sometimes('any'),
  catchUp: sometimes(true),
};

const fullLog = {
  ...log,
  clients: sometimes('w', 'r', 'wr', 'ww'),
  reads: sometimes('log'),
  snapshots: sometimes(true),
  reconfigure: sometimes('a3', 'a1,a3'),
  election: oneOf(undefined, 'asynchronous', 'timely', 'timely'),
  recovery: sometimes(false, true),
};

const paxos = {
  ...common,
  learners: oneOf(0, 1, 2),
  values: sometimes(1, 2, 3),
  distinguishedProposer: sometimes(true),
  recovery: sometimes(true),
};

const raft = {
  campaigns: oneOf([0, 0], [1, 0], [1, 1], [2, 1], [2, 2], [1, 0, 0], [1, 1, 0], [1, 1, 1]),
  entries: oneOf(0, 1, 2, 3),
  crashes: oneOf(0, 0, 1),
};

const raftExtensions = {
  memberships: sometimes('s1,s2/s1,s2,s3', 's1,s2/s1,s2,s3/s1,s3', 's1,s2/s1,s3'),
  snapshots: sometimes(true),
  preVote: sometimes(true),
  queries: sometimes(0, 1),
};

const withLeaders = (bounds: { ballots: readonly number[] }) => ({
  ...bounds,
  leaders: bounds.ballots.length,
});

/** Some of these configurations are invalid. */
export const SMALL_BOUNDS: Record<string, fc.Arbitrary<object>> = {
  paxos: fc.record(paxos).map((bounds) => ({ ...bounds, proposers: bounds.ballots.length })),
  'multi-paxos': fc.record(fullLog).map(withLeaders),
  'plain-multi-paxos': fc.record({ ...log, skip: sometimes(true) }).map(withLeaders),
  raft: fc
    .oneof(fc.record({ ...raft, election: oneOf('timely') }), fc.record({ ...raft, ...raftExtensions }))
    .map((bounds) => ({ ...bounds, servers: bounds.campaigns.length })),
};
