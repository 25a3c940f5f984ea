/** Keeps the links to sources working that the sites of earlier releases have published. */

/** The first pattern that matches a former path gives its current path. */
const MOVES: readonly (readonly [RegExp, string])[] = [
  [/^spec\/multi-paxos\/(?=(acceptor|leader|replica)\.ts)/, 'spec/multi-paxos/plain/'],
  [
    /^spec\/log\/(?=(acceptor|leader|replica|client|states|requests|election|reads|snapshots|catch-up)\.ts)/,
    'spec/multi-paxos/full/',
  ],
  [/^spec\/log\/(?=locks|lease-clock|expiry)/, 'spec/leases/'],
  [/^spec\/log\b/, 'spec/multi-paxos'],
  [
    /^spec\/verification\/proofs\/(?=duel|induction|mappings|raft-as-paxos|termination)/,
    'spec/verification/bounded/',
  ],
  [/^spec\/verification\/roles\/log\b.*/, 'spec/verification/random'],
  [/^src\/conformance\/traces\b/, 'src/traces'],
  [/^src\/systems\/store\b/, 'src/store/machine'],
  [/^src\/systems\/suite\b/, 'src/suite'],
  [/^src\/cli\/lab\/go\b/, 'src/lab-adapter'],
  [/^src\/(?=node-protocol|stored-machine)/, 'src/node/contracts/'],
  [/^spec\/single-decree\b/, 'spec/model'],
  [/^src\/conformance\/paxos\/faults\b/, 'src/conformance/paxos/causes'],
  [/^src\/conformance\/paxos\/runs\b/, 'src/conformance/paxos/walks'],
  [/^src\/node\/ports\b/, 'src/node/contracts'],
  [/^docs\/examples\/api\/roles\.ts$/, 'examples/paxos.ts'],
  [/^docs\/examples\/replicate\.ts$/, 'examples/server/server.ts'],
];

export function findCurrentPath(path: string): string {
  const move = MOVES.find(([pattern]) => pattern.test(path));
  return move ? path.replace(...move) : path;
}
