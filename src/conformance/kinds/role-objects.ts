/** What `assertRoles` needs to play the user's objects as programs of the kind in paxos-roles.ts. */
export { type CopiedRole, type CopiedRoleOptions, toFunctions } from '../paxos/copied-role.ts';
export {
  type AnyRoleFunctions,
  type InProcessOptions,
  InProcessTransport,
  Observations,
} from '../paxos/in-process.ts';
export type { BuiltInRoleName } from '../programs/protocol.ts';
export { exceptionByFinding } from '../programs/protocol-client.ts';
