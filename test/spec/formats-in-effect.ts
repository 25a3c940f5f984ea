/**
 * The published formats stated a second time, independently, in Effect's Schema: from their description, not from the Zod
 * schemas. Arbitraries are derived from this statement.
 */
import * as S from 'effect/Schema';
import * as SchemaAST from 'effect/SchemaAST';
import * as fc from 'fast-check';

const Name = S.NonEmptyString;
const Value = S.String;
const Count = S.Natural;
const Positive = S.Int.check(S.isGreaterThanOrEqualTo(1));

export const Ballot = S.Struct({ round: Positive, proposer: Name });
export const Proposal = S.Struct({ ballot: Ballot, value: Value });

const envelope = { from: Name, to: S.Array(Name) };
const proposal = { ballot: Ballot, value: Value };

/** The six messages of single-decree Paxos. */
export const Message = S.Union([
  S.Struct({ type: S.Literal('prepare'), ...envelope, ballot: Ballot }),
  S.Struct({ type: S.Literal('promise'), ...envelope, ballot: Ballot, accepted: S.NullOr(Proposal) }),
  S.Struct({ type: S.Literal('accept'), ...envelope, ...proposal }),
  S.Struct({ type: S.Literal('accepted'), ...envelope, ...proposal }),
  S.Struct({ type: S.Literal('nack'), ...envelope, ballot: Ballot, promised: Ballot }),
  S.Struct({ type: S.Literal('decision'), ...envelope, value: Value }),
]);

export const Receive = S.Struct({ type: S.Literal('receive'), message: Message });
export const ProposerEvent = S.Union([S.Struct({ type: S.Literal('start'), value: Value }), Receive]);

export const AcceptorState = S.Struct({ promised: S.NullOr(Ballot), accepted: S.NullOr(Proposal) });

export const ProposerState = S.Struct({
  ballot: S.NullOr(Ballot),
  phase: S.Literals(['idle', 'prepare', 'accept']),
  value: S.NullOr(Value),
  promises: S.Record(Name, S.NullOr(Proposal)),
  seenRound: Count,
});

export const LearnerState = S.Struct({
  learned: S.NullOr(Value),
  votes: S.Array(S.Struct({ acceptor: Name, proposal: Proposal })),
});

const Slot = Positive;
const SlotProposal = S.Struct({ slot: Slot, ballot: Ballot, value: Value });
const slotProposal = { slot: Slot, ballot: Ballot, value: Value };

const Sessions = S.Record(S.String, S.Struct({ number: Positive, reply: S.String }));
const Changes = S.Array(
  S.Struct({
    slot: Slot,
    acceptors: S.NonEmptyArray(Name),
    after: S.optional(Slot),
    about: S.optional(S.NonEmptyString),
  }),
);
const ofRead = { client: Name, number: Positive };

/** The messages of Multi-Paxos. */
export const LogMessage = S.Union([
  S.Struct({ type: S.Literal('prepare'), ...envelope, ballot: Ballot, first: Slot }),
  S.Struct({
    type: S.Literal('promise'),
    ...envelope,
    ballot: Ballot,
    first: Slot,
    accepted: S.Array(SlotProposal),
    truncated: Count,
  }),
  S.Struct({ type: S.Literal('accept'), ...envelope, ...slotProposal }),
  S.Struct({ type: S.Literal('accepted'), ...envelope, ...slotProposal }),
  S.Struct({ type: S.Literal('nack'), ...envelope, ballot: Ballot, promised: Ballot }),
  S.Struct({ type: S.Literal('decision'), ...envelope, slot: Slot, value: Value }),
  S.Struct({ type: S.Literal('reply'), ...envelope, number: Positive, reply: S.String }),
  S.Struct({ type: S.Literal('request'), ...envelope, value: Value }),
  S.Struct({ type: S.Literal('read'), ...envelope, number: Positive, query: S.String }),
  S.Struct({ type: S.Literal('confirm'), ...envelope, ballot: Ballot, ...ofRead }),
  S.Struct({ type: S.Literal('confirmed'), ...envelope, ballot: Ballot, ...ofRead }),
  S.Struct({ type: S.Literal('read-index'), ...envelope, ...ofRead, query: S.String, index: Count }),
  S.Struct({ type: S.Literal('truncated'), ...envelope, last: Slot, changes: S.optional(Changes) }),
  S.Struct({
    type: S.Literal('snapshot'),
    ...envelope,
    last: Slot,
    machine: S.suspend((): S.Codec<Json> => Json),
    sessions: Sessions,
    changes: S.optional(Changes),
  }),
  S.Struct({ type: S.Literal('heartbeat'), ...envelope, ballot: Ballot }),
  S.Struct({ type: S.Literal('ask'), ...envelope, after: Count }),
]);

export const LogReceive = S.Struct({ type: S.Literal('receive'), message: LogMessage });
export const LeaderEvent = S.Union([
  S.Struct({ type: S.Literal('time-out') }),
  S.Struct({ type: S.Literal('beat') }),
  S.Struct({ type: S.Literal('resend') }),
  S.Struct({ type: S.Literal('request'), value: Value }),
  LogReceive,
]);

export const LogAcceptorState = S.Struct({
  promised: S.NullOr(Ballot),
  accepted: S.Array(SlotProposal),
  truncated: Count,
});

export const LeaderState = S.Struct({
  ballot: S.NullOr(Ballot),
  phase: S.Literals(['idle', 'prepare', 'lead']),
  next: Slot,
  promises: S.Record(Name, S.Struct({ accepted: S.Array(SlotProposal), truncated: Count })),
  reported: S.Array(SlotProposal),
  proposed: S.Array(S.Struct({ slot: Slot, value: Value })),
  chosenUpTo: Count,
  chosen: S.Array(Slot),
  changes: Changes,
  covered: Count,
  seenRound: Count,
  reads: S.Record(
    Name,
    S.Struct({
      number: Positive,
      waiting: S.NullOr(S.Struct({ query: S.String, index: Count, confirmed: S.Array(Name) })),
    }),
  ),
  following: S.NullOr(Ballot),
  attempts: Count,
});

const asked = { kind: S.Literals(['command', 'query']), operation: S.String };

export const ClientState = S.Struct({ number: Count, pending: S.NullOr(S.Struct(asked)) });
export const ClientEvent = S.Union([S.Struct({ type: S.Literal('invoke'), ...asked }), LogReceive]);

export const QuorumSystem = S.Struct({
  phase1: S.NonEmptyArray(S.NonEmptyArray(Name)),
  phase2: S.NonEmptyArray(S.NonEmptyArray(Name)),
});

type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** Any JSON value. */
export const Json: S.Codec<Json> = S.Union([
  S.Null,
  S.Boolean,
  S.Finite,
  S.String,
  S.Array(S.suspend((): S.Codec<Json> => Json)),
  S.Record(
    S.String,
    S.suspend((): S.Codec<Json> => Json),
  ),
]);

export const ReplicaState = S.Struct({
  votes: S.Array(S.Struct({ acceptor: Name, proposal: SlotProposal })),
  decided: S.Array(S.Struct({ slot: Slot, value: Value })),
  applied: Count,
  truncated: Count,
  machine: Json,
  sessions: Sessions,
});

export const ReplicaEvent = S.Union([
  S.Struct({ type: S.Literal('truncate') }),
  S.Struct({ type: S.Literal('catch-up') }),
  LogReceive,
]);

export const CounterexampleStep = S.Struct({
  number: Positive,
  actor: S.String,
  role: S.String,
  rule: S.NullOr(S.String),
  event: Json,
  message: Json,
  sent: S.Array(Json),
  resent: S.optional(S.Array(Json)),
  changed: S.Array(
    S.Struct({ actor: S.String, field: S.String, from: S.optional(Json), to: S.optional(Json) }),
  ),
  text: S.String,
});

export const Counterexample = S.Struct({
  property: S.String,
  statement: S.String,
  length: Count,
  isShortest: S.optional(S.Literal(false)),
  steps: S.Array(CounterexampleStep),
  recovery: S.optional(S.Struct({ connected: S.Array(S.String), start: Count, repeatsFrom: Count })),
  facts: S.String,
});

const Verdict = S.Literals(['holds', 'violated', 'incomplete']);
const Amount = S.Finite.check(S.isGreaterThanOrEqualTo(0));

const UpTo = (most: number) => S.Int.check(S.isBetween({ minimum: 1, maximum: most }));

export const SimulationReport = S.Struct({
  format: S.Literal('synod-simulation/1'),
  system: S.String,
  configuration: S.Record(S.String, Json),
  mutant: S.NullOr(S.String),
  verdict: S.Literals(['violated', 'incomplete']),
  covers: S.Array(S.String),
  restricted: S.optional(S.String),
  episodes: S.optional(S.Literal(true)),
  seed: Count,
  walks: Positive,
  steps: Positive,
  shards: S.Struct({ of: UpTo(100_000), done: S.Array(Count), missing: S.optional(S.Array(Count)) }),
  stopped: S.Array(S.Struct({ shard: Count, by: S.String })),
  walked: Count,
  stepsTaken: Count,
  longest: Count,
  deadEnds: Count,
  seconds: Amount,
  stepsPerSecond: Amount,
  peakMemoryBytes: Count,
  properties: S.Array(
    S.Struct({
      name: S.String,
      kind: S.Literals(['requirement', 'lemma']),
      statement: S.String,
      verdict: S.Literals(['violated', 'incomplete']),
      notApplicable: S.optional(S.String),
      walks: Count,
      first: S.optional(S.Struct({ walk: Count, length: Count })),
    }),
  ),
  reached: S.Array(
    S.Struct({ name: S.String, statement: S.String, walks: Count, notApplicable: S.optional(S.String) }),
  ),
  rules: S.Array(S.Struct({ name: S.String, walks: Count, idle: S.optional(S.String) })),
  counterexample: S.optional(Counterexample),
});

export const Report = S.Struct({
  format: S.Literal('synod-report/1'),
  system: S.String,
  configuration: S.Record(S.String, Json),
  mutant: S.NullOr(S.String),
  verdict: Verdict,
  stopped: S.NullOr(S.String),
  covers: S.Array(S.String),
  restricted: S.optional(S.String),
  distinctStates: Count,
  symmetry: S.optional(S.Struct({ order: Count, represented: Count })),
  passive: S.optional(
    S.Struct({
      actors: S.Array(S.String),
      represented: Count,
      others: S.Record(S.String, S.String),
      undone: S.optional(S.String),
    }),
  ),
  reductions: S.optional(
    S.Array(
      S.Struct({
        name: S.Literals(['dead-messages', 'symmetry', 'receive-only', 'covering']),
        skipped: S.optional(S.String),
      }),
    ),
  ),
  covering: S.optional(S.Struct({ combinations: Count })),
  deadMessages: S.optional(
    S.Struct({ passes: Count, keptInFull: S.Array(S.String), unverified: S.optional(S.Boolean) }),
  ),
  foreign: S.optional(
    S.Array(
      S.Struct({
        role: S.String,
        actors: S.Array(S.String),
        command: S.String,
        kind: S.Literals(['stateless', 'stateful', 'history']),
        questions: Count,
        lines: Count,
        repeated: Count,
        otherWays: S.optional(S.Struct({ asked: Count, of: Count })),
        findings: S.Array(
          S.Struct({
            kind: S.Literals(['malformed', 'garbage', 'death', 'hang', 'differs', 'grows']),
            actor: S.String,
            text: S.String,
          }),
        ),
      }),
    ),
  ),
  transitions: Count,
  diameter: Count,
  deadEnds: S.optional(S.Struct({ states: Count, nearest: S.optional(Count) })),
  beyondConstraints: S.optional(Count),
  warnings: S.optional(S.Array(S.String)),
  frontier: Count,
  seconds: Amount,
  statesPerSecond: Amount,
  peakMemoryBytes: Count,
  engine: S.optional(S.Literal('spark')),
  paths: S.optional(
    S.Array(
      S.Struct({
        path: S.Literals(['kernel', 'typescript']),
        threads: Positive,
        states: Count,
        reason: S.optional(S.String),
      }),
    ),
  ),
  questions: Count,
  properties: S.Array(
    S.Struct({
      name: S.String,
      kind: S.Literals(['requirement', 'lemma']),
      statement: S.String,
      verdict: Verdict,
      length: S.optional(Count),
      assumptions: S.optional(S.Array(S.String)),
      notApplicable: S.optional(S.String),
    }),
  ),
  reached: S.Array(
    S.Struct({
      name: S.String,
      statement: S.String,
      reached: S.Boolean,
      length: S.optional(Count),
      notApplicable: S.optional(S.String),
    }),
  ),
  rules: S.Array(S.Struct({ name: S.String, tabulated: Count, idle: S.optional(S.String) })),
  counterexample: S.optional(Counterexample),
});

/**
 * Generates the values of a schema with fast-check. Effect's own `Arbitrary` has one size for everything: by default,
 * no count exceeds 100 and a struct with ten required fields, such as a report, never gets an optional one. A size
 * that is large enough for the reports makes every nested array as long. Nor could fast-check shrink those values.
 */
export function arbitraryOf(schema: S.Top): fc.Arbitrary<unknown> {
  return arbitraryOfNode(schema.ast, 0);
}

/** From this many recursive references on, arrays and records are empty, so that a JSON value ends. */
const MAX_RECURSION_DEPTH = 3;

function arbitraryOfNode(node: SchemaAST.AST, depth: number): fc.Arbitrary<unknown> {
  const child = (each: SchemaAST.AST) => arbitraryOfNode(each, depth);
  const { number, minimum, maximum, minLength = 0 } = constraintsOf(node);
  const size = depth === 0 ? {} : { maxLength: depth < MAX_RECURSION_DEPTH ? 2 : 0 };
  switch (node._tag) {
    case 'Null':
      return fc.constant(null);
    case 'Undefined':
      return fc.constant(undefined);
    case 'Literal':
      return fc.constant(node.literal);
    case 'Boolean':
      return fc.boolean();
    case 'String':
      return fc.string({ minLength });
    case 'Number':
      return number === 'integer'
        ? fc.integer({ min: minimum ?? -(2 ** 31), max: maximum ?? 2 ** 31 - 1 })
        : fc.double({ min: minimum ?? -Number.MAX_VALUE, max: maximum ?? Number.MAX_VALUE, noNaN: true });
    case 'Union':
      return fc.oneof(...node.types.map(child));
    case 'Suspend':
      // The constant delays the recursion until a value is needed.
      return fc.constant(node).chain(() => arbitraryOfNode(node.thunk(), depth + 1));
    case 'Arrays': {
      const [item] = node.rest;
      const rest = item ? fc.array(child(item), size) : fc.constant([]);
      return fc.tuple(fc.tuple(...node.elements.map(child)), rest).map((parts) => parts.flat());
    }
    case 'Objects': {
      const [index] = node.indexSignatures;
      if (index) {
        const entries = fc.array(fc.tuple(child(index.parameter), child(index.type)), size);
        return entries.map(Object.fromEntries);
      }
      const fields = node.propertySignatures;
      const model = Object.fromEntries(fields.map(({ name, type }) => [name, child(type)]));
      const requiredKeys = fields
        .filter(({ type }) => !SchemaAST.isOptional(type))
        .map(({ name }) => String(name));
      return fc.record(model, { requiredKeys, noNullPrototype: true });
    }
    default:
      throw new Error(`no arbitrary for a schema of the kind ${node._tag}`);
  }
}

/** The bounds that a node's checks declare. Only inclusive bounds are read, so the schemas above use no others. */
function constraintsOf({ checks }: SchemaAST.AST): S.Annotations.ToArbitrary.FilterConstraint<number> {
  return Object.assign({}, ...(checks ?? []).map(({ annotations }) => annotations?.arbitraryConstraint));
}
