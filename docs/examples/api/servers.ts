import { assertMultiPaxosSample, assertRaftSample } from 'synod';

// Each call starts your server's command, and rejects unless the sample passes.
await assertMultiPaxosSample('./my-multi-paxos', { servers: 3 });
await assertRaftSample('./my-raft', { seed: 1 });
