/**
 * Our roles, or a mutant's, as a program that speaks the protocol: `ours.ts MUTANT KIND CONFIGURATION`, where MUTANT may be
 * `none`, KIND is stateless, stateful or history, and CONFIGURATION is JSON.
 */
import { createInterface } from 'node:readline';
import {
  MultiPaxosConfiguration,
  PaxosConfiguration,
  paxosRoles,
  type Role,
  restart,
  topologyOf,
} from '../../../spec/index.ts';
import type { ReplicaState } from '../../../spec/multi-paxos/full/states.ts';
import { logTopologyOf } from '../../../spec/multi-paxos/model/configuration.ts';
import { logRoles } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { logMutants } from '../../../spec/multi-paxos/mutants/index.ts';
import { findMutant } from '../../../spec/mutants/index.ts';
import { stepInAnyContext } from '../../../spec/role.ts';
import type { Call, Self } from '../../../src/conformance/programs/protocol.ts';

const [mutant = '', kind = '', bounds = ''] = process.argv.slice(2);
const read = JSON.parse(bounds) as object;
const configuration =
  'leaders' in read ? MultiPaxosConfiguration.parse(read) : PaxosConfiguration.parse(read);
const roles = 'leaders' in configuration ? ofLog(configuration) : ofOne(configuration);

function ofOne(one: PaxosConfiguration) {
  return findMutant(mutant)?.roles?.(paxosRoles, topologyOf(one)) ?? paxosRoles;
}

function ofLog(log: MultiPaxosConfiguration) {
  const found = logMutants.find(({ name }) => name === mutant);
  const { acceptor, leader, replica } = found?.roles(logRoles, logTopologyOf(log)) ?? logRoles;
  return { 'log-acceptor': acceptor, leader, replica };
}

// biome-ignore lint/suspicious/noExplicitAny: whichever role is asked for
type AnyRole = Role<any, object, any>;
function contextOf(self: Self) {
  const election = self.role === 'leader' && self.peers && { peers: self.peers, backOff: 0 };
  return { ...self, nacks: configuration.nacks, ...(election ? { election } : {}) };
}

/** The log of a replica. */
function shown(self: Self): object {
  if (self.role !== 'replica') return {};
  const { votes: _votes, ...log } = state as ReplicaState;
  return { log };
}

/** An external learner announces its value, since its state is opaque. */
function learnedNow(before: unknown, after: unknown): object[] {
  const [was, is] = [before, after].map((each) => (each as { learned?: string | null }).learned);
  return is !== undefined && is !== null && is !== was ? [{ type: 'decision', value: is, to: [] }] : [];
}

let me: Self | undefined;
let state: unknown;

function answer(call: Call): object {
  if (call.type === 'hello') {
    const writeBehind =
      call.role === 'acceptor' && 'acceptorWritesBehind' in roles && roles.acceptorWritesBehind === true;
    return { protocol: 1, kind: kind === 'stateless' ? kind : 'stateful', restart: true, writeBehind };
  }
  if (call.type === 'init' || call.type === 'reset') me = call.self;
  else if (call.self) me = call.self;
  const self = me as Self;
  const role = (roles as unknown as Record<Self['role'], AnyRole>)[self.role];
  if ('state' in call) state = call.state;
  let send: unknown;
  if (call.type === 'init' || call.type === 'reset') state = role.initial;
  else if (call.type === 'restart') state = restart(role, state);
  else {
    // Some mutants have quorums that do not intersect, which `step` refuses.
    const outcome = stepInAnyContext(role, contextOf(self), state, call.event);
    send = [...outcome.send, ...learnedNow(state, outcome.state)];
    state = outcome.state;
  }
  return {
    ...(kind === 'history' ? {} : { state }),
    ...shown(self),
    ...(send === undefined ? {} : { send }),
  };
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const call = JSON.parse(line) as Call & { id: number };
  process.stdout.write(`${JSON.stringify({ id: call.id, ...answer(call) })}\n`);
});
