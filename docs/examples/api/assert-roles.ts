import { acceptor, assertRoles } from 'synod';

// Pass your own role instead of Synod's. Leave out `quick` for the whole check.
const report = await assertRoles('paxos', { acceptor }, { quick: true });
console.log(report.verdict);
