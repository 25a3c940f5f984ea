/**
 * Defines the proof's symbols and the model's relations as they are in a real run. The meaning of the log comes from
 * `ChosenLog`, which shares no code with the rules. The state machine is the checker's, which appends.
 */
import type { Ballot } from '../../../spec/ballot.ts';
import type { SlotProposal } from '../../../spec/multi-paxos/entry.ts';
import type { LeaderEvent, LeaderState, ReplicaEvent } from '../../../spec/multi-paxos/full/states.ts';
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import { majorities } from '../../../spec/quorum.ts';
import type { Effect } from '../../../spec/role.ts';
import { multiPaxos as theory } from '../../../spec/verification/proofs/multi-paxos-reads.ts';
import {
  type ChosenLog,
  createChangeEntry,
  type Entry,
} from '../../../spec/verification/random/chosen-log.ts';
import { isQuorum, isSameBallot } from '../../../spec/verification/random/definitions.ts';
import { selectByType } from '../../../spec/verification/random/run.ts';
import { encodeToken } from '../comparison.ts';
import type { RealStep } from '../protocol.ts';
import { and, ite, or, type Term, encodeText as text } from '../translator/terms.ts';
import { CHANGE_FIELDS } from './memberships.ts';

export interface LogStep extends Omit<RealStep, 'interpret'> {
  readonly input: LogMessage | LeaderEvent | ReplicaEvent;
  readonly outcome: Effect<object, LogMessage> & { readonly rule: string | null };
}

/** A condition, and the result of a function under that condition. */
type Row = readonly [condition: Term, result: Term | number];

/** Says that the variables have these values. */
const where = (values: Readonly<Record<string, Term | number>>): Term =>
  and(...Object.entries(values).map(([name, value]) => `(= ${name} ${value})`));

/** Defines a function of integers, given its name and its parameters, as in `output m y`. */
function define(head: string, body: Term | number, sort = 'Int'): string {
  const [name, ...parameters] = head.split(' ');
  return `(define-fun ${name} (${parameters.map((each) => `(${each} Int)`).join(' ')}) ${sort} ${body})`;
}
const defineTable = (head: string, rows: readonly Row[], otherwise: Term = '0'): string =>
  define(
    head,
    rows.reduceRight((rest, [condition, result]) => ite(condition, `${result}`, rest), otherwise),
  );
const defineSet = (head: string, conditions: readonly Term[]): string =>
  define(head, or(...conditions), 'Bool');

const listSlots = (log: ChosenLog): number[] => Array.from({ length: log.lastSlot }, (_, index) => index + 1);

function interpretMachine(log: ChosenLog, entries: readonly Entry[]): string[] {
  const commands = entries.flatMap(({ value, command }) =>
    command ? { ...command, is: where({ v: text(value) }) } : [],
  );
  const latestFirst = [0, ...listSlots(log)]
    .reverse()
    .map((slot) => ({ ...log.outcomeAt(slot), is: `(>= s ${slot})` }));
  const sessions = latestFirst.flatMap((outcome) =>
    Object.entries(outcome.sessions).map(([client, session]) => ({
      ...session,
      is: and(outcome.is, where({ c: text(client) })),
    })),
  );
  const calls = latestFirst.flatMap(({ machine }) =>
    commands.map(({ operation }) => ({
      after: machine + operation,
      is: where({ m: encodeToken(machine), y: text(operation) }),
    })),
  );
  return [
    defineSet(
      'is-command v',
      commands.map(({ is }) => is),
    ),
    defineTable(
      'client-of v',
      commands.map(({ is, client }) => [is, text(client)]),
    ),
    defineTable(
      'number-of v',
      commands.map(({ is, number }) => [is, number]),
    ),
    defineTable(
      'operation-of v',
      commands.map(({ is, operation }) => [is, text(operation)]),
    ),
    defineTable(
      'new-state m y',
      calls.map(({ is, after }) => [is, encodeToken(after)]),
    ),
    defineTable(
      'output m y',
      calls.map(({ is, after }) => [is, text(after)]),
    ),
    defineSet('has-query', ['true']),
    defineTable(
      'query-result m y',
      latestFirst.map(({ machine }) => [where({ m: encodeToken(machine) }), text(machine)]),
    ),
    defineTable(
      'machine-after s',
      latestFirst.map(({ is, machine }) => [is, encodeToken(machine)]),
    ),
    defineTable(
      'last-number s c',
      sessions.map(({ is, number }) => [is, number]),
    ),
    defineTable(
      'last-reply s c',
      sessions.map(({ is, reply }) => [is, text(reply)]),
    ),
  ];
}

function interpretChanges(entries: readonly Entry[]): string[] {
  const changes = entries.flatMap(({ value, change }) => {
    if (!change) return [];
    const encoded = text(createChangeEntry(change.acceptors, change.after ?? 0, change.about).value);
    const hasFields = where(
      Object.fromEntries(CHANGE_FIELDS.map((name) => [name, encodeToken(change[name])])),
    );
    return { change, encoded, hasFields, is: or(where({ v: text(value) }), where({ v: encoded })) };
  });
  return [
    defineSet(
      'is-change v',
      changes.map(({ is }) => is),
    ),
    ...CHANGE_FIELDS.map((name) =>
      defineTable(
        `${name}-of v`,
        changes.map(({ is, change }) => [is, encodeToken(change[name])]),
      ),
    ),
    defineTable(
      'replaces v',
      changes.map(({ is, change }) => [is, change.after ?? 0]),
    ),
    defineTable(
      `encode ${CHANGE_FIELDS.join(' ')}`,
      changes.map(({ hasFields, encoded }) => [hasFields, encoded]),
    ),
  ];
}

/** A membership is the slot of its change, and a quorum is an index into the list of all quorums. */
function interpretMemberships({ settings, changes, electorates }: ChosenLog): string[] {
  const quorums = [{ slot: 0, ...settings.electorate }, ...changes].flatMap(({ slot, acceptors }) =>
    majorities(acceptors).phase1.map((members) => ({ slot, members })),
  );
  return [
    ...['Phase1Quorum', 'Phase2Quorum', 'Membership'].map((sort) => `(define-sort ${sort} () Int)`),
    ...[1, 2].flatMap((phase) => [
      defineSet(
        `of${phase} q c`,
        quorums.map(({ slot }, q) => where({ q, c: slot })),
      ),
      defineSet(
        `in${phase} a q`,
        quorums.flatMap(({ members }, q) => members.map((name) => where({ q, a: text(name) }))),
      ),
    ]),
    define('alpha', settings.changesAfter ?? settings.window),
    define('window', settings.window),
    define('initial', 0),
    ...['membership t', 'created t v', 'created-in t'].map((head) => define(head, 't')),
    defineSet(
      'is-era t',
      electorates.map(({ since }) => where({ t: since })),
    ),
    defineTable(
      'since s',
      electorates.toReversed().map(({ since }) => [`(>= s (+ ${since} alpha))`, since]),
    ),
  ];
}

/** Defines all that depends only on the log, which has the given entries and then no-ops. */
export function interpretLog(log: ChosenLog, entries: readonly Entry[]): string {
  const values = listSlots(log).map((s): Row => [where({ s }), text(log.valueAt(s))]);
  return [
    defineTable('log-at s', values, text('no-op')),
    ...interpretMachine(log, entries),
    ...interpretChanges(entries),
    ...interpretMemberships(log),
  ].join('\n');
}

/** The conditions under which each relation of the model holds. */
type Relations = Record<string, readonly Term[]>;

const encodeBallot = ({ round, proposer }: Ballot): Term => `(ballot ${round} ${text(proposer)})`;
const isProposal = ({ slot, ballot, value }: SlotProposal, ballotName = 'n'): Term =>
  where({ s: slot, [ballotName]: encodeBallot(ballot), v: text(value) });
const isFrom = ({ from }: LogMessage): Term => where({ a: text(from) });

function interpretAcceptors(steps: readonly LogStep[], sent: readonly LogMessage[]): Relations {
  const [promises, votes] = [selectByType(sent, 'promise'), selectByType(sent, 'accepted')];
  const lastVotes = [...new Map(votes.map((vote) => [`${vote.from} ${vote.slot}`, vote])).values()];
  const isPromise = (promise: (typeof promises)[number]) =>
    and(isFrom(promise), where({ n: encodeBallot(promise.ballot) }));
  return {
    truncated: steps.flatMap(({ role, context, input }) =>
      role === 'acceptor' && input.type === 'truncated'
        ? and(where({ a: text(context.id) }), `(<= s ${input.last})`)
        : [],
    ),
    refuses: [...promises, ...votes].map((each) =>
      and(isFrom(each), `(below n ${encodeBallot(each.ballot)})`),
    ),
    remembers: lastVotes.map((vote) => and(isFrom(vote), isProposal(vote), '(not (truncated a s))')),
    promise: promises.map(isPromise),
    reports: promises.flatMap((promise) =>
      promise.accepted.map((vote) => and(isPromise(promise), isProposal(vote, 'm'))),
    ),
    omits: promises.map((promise) =>
      and(isPromise(promise), `(< s ${Math.max(promise.first, promise.truncated + 1)})`),
    ),
    accepted: votes.map((vote) => and(isFrom(vote), isProposal(vote))),
  };
}

function interpretReads(steps: readonly LogStep[], sent: readonly LogMessage[]): Relations {
  const isRead = ({ ballot, client, number }: { ballot: Ballot; client: string; number: number }) =>
    where({ x: `(read ${encodeBallot(ballot)} ${text(client)} ${number})` });
  const leaderSteps = steps
    .filter(({ role }) => role === 'leader')
    .map(({ outcome }) => outcome as Effect<LeaderState, LogMessage>);
  return {
    arrived: selectByType(sent, 'confirm').map(isRead),
    reading: leaderSteps.flatMap(({ state, send }) =>
      selectByType(send, 'confirm').map((confirm) => {
        const index = state.reads[confirm.client]?.waiting?.index ?? 0;
        return and(isRead(confirm), where({ n: encodeBallot(confirm.ballot), s: index + 1, c: '(since s)' }));
      }),
    ),
    confirmed: selectByType(sent, 'confirmed').map((message) => and(isFrom(message), isRead(message))),
    forwarded: leaderSteps.flatMap(({ state, send }) =>
      selectByType(send, 'read-index').map((message) =>
        isRead({ ...message, ballot: state.ballot as Ballot }),
      ),
    ),
  };
}

/** Defines the model's state after the steps, when `nextInput` is about to arrive. */
export function interpretHistory(
  log: ChosenLog,
  steps: readonly LogStep[],
  nextInput: LogStep['input'],
): string {
  const sent = steps.flatMap(({ outcome }) => outcome.send);
  const inputs = [...steps.map(({ input }) => input), nextInput];
  const votes = selectByType(sent, 'accepted');
  const chosen = votes.filter(({ slot, ballot }) => {
    const alike = votes.filter((vote) => vote.slot === slot && isSameBallot(vote.ballot, ballot));
    return isQuorum(log.electorateOf(slot), 'phase2', new Set(alike.map(({ from }) => from)));
  });
  const firstOpen =
    listSlots(log).find((slot) => !chosen.some((vote) => vote.slot === slot)) ?? log.lastSlot + 1;
  const isDerived = log.settings.changesAfter === undefined ? 'true' : '(<= s (+ frontier alpha))';
  const relations: Relations = {
    ...interpretAcceptors(steps, sent),
    ...interpretReads(steps, sent),
    submitted: selectByType(inputs, 'request').map(({ value }) => where({ v: text(value) })),
    accept: selectByType(sent, 'accept').map((message) => isProposal(message)),
    learned: chosen.map(({ slot, value }) => where({ r: 'ghost', s: slot, v: text(value) })),
    snapshot: ['(and (= r ghost) (<= 1 t frontier))'],
    members: [and(isDerived, '(= c (since s))')],
  };
  const reads = selectByType(inputs, 'read').map(({ from, number, query }) =>
    where({ c: text(from), k: number, y: text(query) }),
  );
  return [
    define('ghost', text('ghost')),
    define('frontier', firstOpen - 1),
    defineSet('asked c k y', reads),
    ...Object.entries(relations).map(
      ([name, conditions]) => `(define-fun ${name} (${theory.state[name]}) Bool ${or(...conditions)})`,
    ),
  ].join('\n');
}
