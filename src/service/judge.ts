/** Decides whether the history of a run is linearizable, with the search of src/histories. */
import { NONE } from '../histories/event-list.ts';
import { type LinearizationResult, type Machine, Search } from '../histories/search.ts';
import { Interner } from '../support/collections.ts';
import type { Operation } from './cluster.ts';
import type { Subject } from './options.ts';

/**
 * A write without a reply may take effect at any later time, and each such write at least doubles the orders to try.
 * A history is judged only as long as it has at most this many.
 */
export const MAX_UNKNOWN_WRITES = 6;
const MAX_CONFIGURATIONS = 300_000;
const MAX_CONFIGURATIONS_TO_EXPLAIN = 20_000;
const MAX_VALID_OUTPUTS = 3;

export type Judgement = { readonly judged: readonly Operation[] } & (
  | { readonly verdict: 'linearizable' | 'undecided' }
  /** `wrong` has the first reply that no order explains. */
  | { readonly verdict: 'violated'; readonly wrong: Operation }
);

/** The user's model, which is applied at most once for each state and command. */
class TabulatedModel implements Machine {
  readonly texts = new Interner<string>((text) => text);
  readonly commands = new Interner<Operation>(({ client, input }) => `${client} ${input}`);
  readonly initial: number;
  private readonly subject: Subject;
  private readonly effects = new Map<number, { state: number; reply: number }>();

  constructor(subject: Subject) {
    this.subject = subject;
    this.initial = this.texts.intern(subject.initialState);
  }

  apply(state: number, command: number): { state: number; reply: number } {
    return this.effects.getOrInsertComputed(state * this.commands.values.length + command, () => {
      const { input, client } = this.commands.values[command]!;
      const after = this.subject.apply(this.texts.values[state]!, input, client);
      return { state: this.texts.intern(after.state), reply: this.texts.intern(after.output) };
    });
  }
}

/** Returns null if the budget runs out. The operations with an input in `reads` are taken to change nothing. */
function search(
  subject: Subject,
  history: readonly Operation[],
  reads: ReadonlySet<string>,
  budget: number,
): LinearizationResult<Operation> | null {
  const operations = history.filter(({ returned, input }) => returned !== null || !reads.has(input));
  const model = new TabulatedModel(subject);
  const steps = new Search(model, {
    operations,
    commands: operations.map((operation) => model.commands.intern(operation)),
    replies: operations.map(({ returned, reply }) =>
      returned === null ? NONE : model.texts.intern(reply!.output),
    ),
    readOnly: operations.map(({ input }) => reads.has(input)),
  }).run({ left: budget });
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}

/** Returns the history as it was when it had reached the given place. */
const truncate = (history: readonly Operation[], end: number): Operation[] =>
  history
    .filter(({ invoked }) => invoked <= end)
    .map((operation) => (operation.returned! > end ? { ...operation, returned: null } : operation));

export function judge(subject: Subject, operations: Iterable<Operation>): Judgement {
  const reads = new Set(subject.reads);
  const all = [...operations].filter(({ refusal }) => !refusal);
  const unknownWrites = all.filter(({ returned, input }) => returned === null && !reads.has(input));
  const judged = truncate(all, (unknownWrites[MAX_UNKNOWN_WRITES]?.invoked ?? Infinity) - 1);

  const quick = search(subject, judged, reads, MAX_CONFIGURATIONS);
  if (quick?.linearizable) return { verdict: 'linearizable', judged };
  // A linearization is valid in any case, but its absence counts only without the assumption about reads.
  const exact = quick && search(subject, judged, new Set(), MAX_CONFIGURATIONS);
  if (!exact || exact.linearizable) return { verdict: exact ? 'linearizable' : 'undecided', judged };

  // The search also uses later replies, so the history up to the unexplained reply may still be linearizable.
  const ends = judged.filter(({ returned }) => returned! >= exact.firstUnexplainedLine!);
  const isWrong = ({ returned }: Operation) =>
    !search(subject, truncate(judged, returned!), reads, MAX_CONFIGURATIONS)?.linearizable;
  const wrong = ends.sort((a, b) => a.returned! - b.returned!).find(isWrong) ?? ends.at(-1)!;
  return { verdict: 'violated', judged: truncate(judged, wrong.returned!), wrong };
}

/**
 * Returns the operations whose replies contradict each other, whatever the other operations have done, and some outputs
 * that the wrong one could have had.
 */
export function explain(
  subject: Subject,
  { judged, wrong }: Extract<Judgement, { verdict: 'violated' }>,
): { conflict: Operation[]; validOutputs: string[] } {
  const trySearch = (history: readonly Operation[]) =>
    search(subject, history, new Set(), MAX_CONFIGURATIONS_TO_EXPLAIN);
  let history = judged;
  for (const [index, operation] of judged.entries()) {
    const withoutReply = history.with(index, { ...operation, returned: null });
    if (trySearch(withoutReply)?.linearizable === false) history = withoutReply;
  }

  const outputs = new Set<string>();
  const collect: Subject['apply'] = (state, input, client) => {
    const after = subject.apply(state, input, client);
    if (input === wrong.input && client === wrong.client) outputs.add(after.output);
    return after;
  };
  search({ ...subject, apply: collect }, judged, new Set(), MAX_CONFIGURATIONS_TO_EXPLAIN);
  const isValid = (output: string) =>
    trySearch(judged.map((each) => (each === wrong ? { ...each, reply: { ...each.reply!, output } } : each)))
      ?.linearizable;
  return {
    conflict: history.filter(({ returned }) => returned !== null),
    validOutputs: outputs.values().filter(isValid).take(MAX_VALID_OUTPUTS).toArray(),
  };
}
