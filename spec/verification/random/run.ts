/** Runs the shipped roles step by step, records the run, and ends it when a lemma is violated. */
import type { Ballot } from '../../ballot.ts';
import {
  INITIAL_LEASE_CLOCK,
  type LeaseClock,
  type LeaseClockRules,
  leaseClockRules,
} from '../../leases/lease-clock/rules.ts';
import { execute as executeLockCommand } from '../../leases/locks/machine.ts';
import type { Message } from '../../message.ts';
import { quorumSystemOf } from '../../model/quorum-forms.ts';
import { paxosRoles, type Roles } from '../../model/system.ts';
import { electionTimeoutFactor } from '../../multi-paxos/full/election.ts';
import { type ReplicaRole, replicaOf } from '../../multi-paxos/full/replica.ts';
import { keyValue } from '../../multi-paxos/key-value.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import { type LogRoles, logRoles } from '../../multi-paxos/model/multi-paxos.ts';
import { plainRoles } from '../../multi-paxos/model/plain-multi-paxos.ts';
import type { StateMachine } from '../../multi-paxos/state-machine.ts';
import { parse } from '../../parse.ts';
import { majorities, type QuorumSystem } from '../../quorum.ts';
import type { RaftMessage } from '../../raft/message.ts';
import { server } from '../../raft/server.ts';
import { fire, type Identity, type Role, restart, stepInAnyContext } from '../../role.ts';
import { Choices, type Move, type Scenario } from './choices.ts';
import type { Electorate } from './definitions.ts';
import { describeDifference, type RecordedStep } from './text.ts';

/** The code under test. Tests replace a role with that of a mutant. */
export interface Subjects {
  readonly paxos: Roles;
  readonly log: LogRoles;
  readonly plainLog: typeof plainRoles;
  readonly replicaOf: (machine: StateMachine) => ReplicaRole;
  readonly leaseClock: LeaseClockRules;
  readonly initialLeaseClock: LeaseClock;
  readonly executeLockCommand: typeof executeLockCommand;
  readonly keyValue: typeof keyValue;
  readonly raftServer: typeof server;
  readonly electionTimeoutFactor: typeof electionTimeoutFactor;
  /** Returns the quorums in the form in which the roles get them. */
  listQuorums(electorate: Electorate): QuorumSystem;
}

export const shippedSubjects: Subjects = {
  paxos: paxosRoles,
  log: logRoles,
  plainLog: plainRoles,
  replicaOf,
  leaseClock: leaseClockRules,
  initialLeaseClock: INITIAL_LEASE_CLOCK,
  executeLockCommand,
  keyValue,
  raftServer: server,
  electionTimeoutFactor,
  listQuorums: ({ acceptors, weights, phase2 }) =>
    weights
      ? quorumSystemOf({
          weights: Object.fromEntries(acceptors.map((id, index) => [id, weights[index] as number])),
          phase2,
        })
      : majorities(acceptors),
};

/** The plain roles of the log get the same runs as the full ones, without the features that they lack. */
export type LogKind = 'plain' | 'full';

/** The environments read only the fields that both kinds of roles have, and give each kind only its own events. */
export function selectLogRoles({ log, plainLog }: Subjects, kind: LogKind): LogRoles {
  return kind === 'full' ? log : ({ ...log, ...plainLog } as unknown as LogRoles);
}

/** Returns the weight of an action that only the full roles understand. */
export const weightIfFull = (kind: LogKind, weight: number): number => (kind === 'full' ? weight : 0);

/** Lemmas or requirements, and the random walks in which they are checked. */
export interface RandomCheck<Lemma extends string = string> {
  /** The statement of each lemma, by its name. */
  readonly lemmas: Readonly<Partial<Record<Lemma, string>>>;
  /** The situations that some run must reach, besides firing each rule. */
  readonly goals: readonly string[];
  /** @throws LemmaError if the run violates a lemma */
  play(run: Run<Lemma>, scenario: Scenario, subjects: Subjects): void;
}

/** Ends a run that violates a lemma. The message says how the last step violates it. */
export class LemmaError extends Error {
  readonly lemma: string;

  constructor(lemma: string, message: string) {
    super(message);
    this.lemma = lemma;
  }
}

export interface RunningActor<S, E, M> {
  readonly id: string;
  readonly state: S;
  /** Takes one step, and returns the messages sent, each with its recipients sorted. */
  take(event: E): readonly M[];
  receive(message: M): readonly M[];
  crash(): void;
}

/** The things that an environment can do, each with its relative frequency. */
export type Actions = readonly (readonly [weight: number, act: (choose: Choices) => void])[];

/**
 * Validating a state takes time in proportion to its size. So the first steps of a run are all validated
 * against the role's schemas, and of the later steps only a sample. Messages are always validated.
 */
const VALIDATED = { firstSteps: 50, everyNthStep: 23 };

export class Run<Lemma extends string = string> {
  /** What a reader of the run must know about its settings. */
  readonly settings: string[] = [];
  readonly steps: RecordedStep[] = [];
  /** Whether each rule has fired, and each goal has been reached. */
  readonly coverage = new Map<string, boolean>();

  /** @param stored the last ballot that a proposer or leader has started before the run begins */
  start<C extends Identity, S extends object, E, M extends Message | LogMessage | RaftMessage>(
    role: Role<C, S, E, M>,
    context: C,
    stored: Ballot | null = null,
  ): RunningActor<S, E, M> {
    const { id } = context;
    const { steps, coverage } = this;
    const nameRule = (rule: string) => `rule ${rule} of the ${role.name}`;
    for (const rule of Object.keys(role.rules)) coverage.set(nameRule(rule), false);
    if (stored) this.settings.push(`${id} has already used round ${stored.round}`);

    const actor = {
      id,
      state: stored ? { ...role.initial, ballot: stored } : role.initial,
      take(event: E): readonly M[] {
        // The step is recorded first, so that the run also shows a step that throws.
        const record: RecordedStep = {
          actor: id,
          event: event as RecordedStep['event'],
          rule: null,
          sent: [],
        };
        steps.push(record);
        const isValidated =
          steps.length <= VALIDATED.firstSteps || steps.length % VALIDATED.everyNthStep === 0;
        const { rule, state, send } = (isValidated ? stepInAnyContext : fire)(
          role,
          context,
          actor.state,
          event,
        );
        const sent = send.map((message) => ({ ...parse(role.message, message), to: message.to.toSorted() }));
        actor.state = state;
        record.rule = rule;
        record.sent = sent;
        if (rule !== null) coverage.set(nameRule(rule), true);
        return sent;
      },
      receive: (message: M) => actor.take({ type: 'receive', message } as E),
      crash(): void {
        steps.push({ actor: id, event: { type: 'crash' }, rule: null, sent: [] });
        actor.state = restart(role, actor.state);
      },
    };
    return actor;
  }

  reach(goal: string, isReached: boolean): void {
    if (isReached) this.coverage.set(goal, true);
  }

  fail(lemma: Lemma, message: string): never {
    throw new LemmaError(lemma, message);
  }

  /** @param subject names what is compared, such as "sent" */
  expectEqual(lemma: Lemma, subject: string, actual: unknown, expected: unknown): void {
    const difference = describeDifference(actual, expected);
    if (difference !== undefined) this.fail(lemma, `${subject}${difference}`);
  }
}

export function selectByType<M extends { readonly type: string }, T extends M['type']>(
  messages: readonly M[],
  type: T,
): Extract<M, { type: T }>[] {
  return messages.filter((message): message is Extract<M, { type: T }> => message.type === type);
}

/** Lets each move select and perform one of the actions. */
export function playMoves(moves: readonly Move[], actions: Actions): void {
  const lots = actions.flatMap(([weight, act]) => Array.from({ length: weight }, () => act));
  for (const move of moves) {
    const choose = new Choices(move);
    choose.pick(lots)(choose);
  }
}
