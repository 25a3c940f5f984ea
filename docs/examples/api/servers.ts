import { assertFixed, assertMultiPaxosSample, assertRaftSample } from 'synod';

// Each call starts your server's command, and rejects unless the sample passes.
await assertMultiPaxosSample('./my-multi-paxos', { servers: 3 });
await assertRaftSample('./my-raft', { seed: 1 });

// A report that `--json` has saved is a regression test.
await assertFixed('bug.json', './my-raft');
