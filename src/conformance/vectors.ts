/** The test vectors that `synod vectors` writes. */
export { generateLogVectors } from './paxos/log-vectors.ts';
export { VectorLine, VectorManifest } from './paxos/vectors/format.ts';
export { LogVector } from './paxos/vectors/log-format.ts';
export { generateVectorFiles } from './paxos/vectors/write.ts';
export { RaftVector } from './raft/vector-format.ts';
export { generateRaftVectors } from './raft/vectors.ts';
