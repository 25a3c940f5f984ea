/** Lists the runs of one handler or action, either on drafts of the states or from its trie. */
import { isHandlerException } from '../../gateway/exceptions.ts';
import { frozenCopy, isDeepFrozen } from '../../json/canonical.ts';
import { copyJson, type Draft } from '../../json/draft.ts';
import { isSameJson } from '../../json/equality.ts';
import { findCurrentReuse, type Reuse } from '../../purity/reuse.ts';
import { StateTries } from '../../slots/state-tries.ts';
import type { RunContext, Trie } from '../../slots/tries.ts';
import { Interner } from '../../tables/interner.ts';
import { type Choice, forEachAlternative, runAlternative, runWithIndexes } from './choices.ts';
import { closeDraft, copyGathered, openDraft } from './drafts.ts';
import { callHandler, refuseLostResult, refusePromise } from './handlers.ts';
import type { Any, AnyMessage } from './types.ts';

/** The result of one alternative of a handler. */
export interface Run {
  readonly choice: Choice;
  /** The states after the run, or undefined if none of them has changed. */
  readonly after: readonly unknown[] | undefined;
  readonly sent: readonly AnyMessage[];
  /** The exception of the handler. */
  readonly error: Error | undefined;
  /** Whether a call of `choose` has had no option. Such a run has no effect. */
  readonly hadNoOption: boolean;
}

/** The received message, the gathered messages, or nothing. */
type Input = AnyMessage | readonly AnyMessage[] | undefined;

/** Calls the user's function with writable states and a writable input, and appends what it sends to `sent`. */
type Call = (states: readonly Any[], input: Input, sent: AnyMessage[]) => unknown;

type Effect = Pick<Run, 'after' | 'sent' | 'error'>;
const NO_EFFECT: Effect = { after: undefined, sent: frozenCopy([]), error: undefined };

function toRun(effect: Effect | undefined, choice: Choice): Run {
  const { after, sent, error } = effect ?? NO_EFFECT;
  return { choice, after, sent, error, hadNoOption: !effect };
}

/** What one check reuses of one handler. */
interface Reused {
  readonly reuse: Reuse;
  /** The number of alternatives that have been listed, and how many of them a trie has lacked. */
  listedCount: number;
  missCount: number;
  hasManyRuns: boolean;
  /** The trie for each received message. */
  readonly tries: Map<Input, Trie>;
  /** The choice and the messages of each leaf. */
  readonly results: Interner<{ readonly choice: Choice; readonly sent: readonly AnyMessage[] }>;
}

export class HandlerRuns {
  readonly description: string;
  private readonly actors: readonly string[];
  private readonly needsChoice: boolean;
  private readonly call: Call;
  /** A check never uses what an earlier check has observed. */
  private readonly reused = new WeakMap<Reuse, Reused>();

  /**
   * @param description names the handler in a warning
   * @param actors the names of the actors whose states the handler gets
   * @param needsChoice whether the runs must name their choices
   */
  constructor(description: string, actors: readonly string[], needsChoice: boolean, call: Call) {
    this.description = description;
    this.actors = actors;
    this.needsChoice = needsChoice;
    this.call = call;
  }

  /** Returns the run of each alternative. There is at least one. */
  list(states: readonly unknown[], input?: Input): Run[] {
    const reused = this.findReused(input);
    const runs = (reused && this.listFromTrie(reused, states, input)) ?? this.listOnDrafts(states, input);
    if (reused) {
      reused.listedCount += runs.length;
      reused.hasManyRuns ||= runs.length > MAX_SCANNED_RUNS;
    }
    return runs;
  }

  private findReused(input: Input): Reused | undefined {
    const reuse = findCurrentReuse();
    // The same list of gathered messages hardly ever comes again.
    return reuse && !Array.isArray(input) ? this.reused.getOrInsertComputed(reuse, createReused) : undefined;
  }

  listOnDrafts(states: readonly unknown[], input: Input, needsChoice = this.needsChoice): Run[] {
    const runs: Run[] = [];
    const addRun = (effect: Effect | undefined, choice: Choice) => runs.push(toRun(effect, choice));
    forEachAlternative(() => this.runOnDrafts(states, input), addRun, needsChoice);
    return runs;
  }

  /** Returns undefined if a trie would not pay, or if the handler throws. */
  private listFromTrie(reused: Reused, states: readonly unknown[], input: Input): Run[] | undefined {
    const { reuse, listedCount, missCount, results } = reused;
    const { runsBeforeReuse } = reuse;
    if (listedCount < runsBeforeReuse || missCount > GRACE_MISSES + MAX_MISS_SHARE * listedCount)
      return undefined;
    if (!states.every(isDeepFrozen) || (input && !isDeepFrozen(input)) || !reuse.begin()) return undefined;

    const stateTries = StateTries.of(reuse);
    const trie = reused.tries.getOrInsertComputed(input, () =>
      stateTries.add(this.description, this.actors, states, (values, context) => {
        reused.missCount += 1;
        const { choice, sent, hadNoOption } = this.observe(values, input, context, this.needsChoice);
        const id = results.id({ choice, sent });
        return hadNoOption ? ~id : id;
      }),
    );
    return stateTries.list(trie, states, (result, after) => {
      const { choice, sent } = results.values[result < 0 ? ~result : result]!;
      return { choice, after, sent, error: undefined, hadNoOption: result < 0 };
    });
  }

  /** Runs the handler once on the arguments that a trie provides. The result leaves out the changes of the states. */
  observe(states: readonly unknown[], input: Input, context: RunContext, needsChoice: boolean): Run {
    const { indexes } = context;
    const sent: AnyMessage[] = [];
    let returned: unknown;
    const run = (): Effect => {
      returned = callHandler(() => this.call(states, copyJson(input), sent));
      return sent.length === 0 ? NO_EFFECT : { ...NO_EFFECT, sent };
    };
    const { result, choice } = runWithIndexes(run, indexes, context.noteChoice, needsChoice);
    if (returned !== undefined && Object(returned) === returned) {
      refusePromise(returned);
      // Only drafts can tell whether a returned object is a part of the arguments.
      runWithIndexes(
        () => this.runOnDrafts(context.decodeStates(), input),
        indexes,
        () => {},
        /* needsChoice */ false,
      );
    }
    return toRun(result, choice);
  }

  /** Returns the run that a choice names, or undefined if the handler does not offer it. Throws its exception. */
  runChoice(states: readonly unknown[], input: Input, choice: Choice): Run | undefined {
    const reused = this.findReused(input);
    const listed = reused && !reused.hasManyRuns ? this.listFromTrie(reused, states, input) : undefined;
    const known = listed?.find((run) => !run.hadNoOption && isSameJson(run.choice, choice));
    if (known) return known;
    const effect = runAlternative(choice, () => {
      const result = this.runOnDrafts(states, input);
      if (result.error) throw result.error;
      return result;
    });
    return effect && toRun(effect, choice);
  }

  /** Runs the handler once. The caller determines the results of `choose`. */
  private runOnDrafts(states: readonly unknown[], input: Input): Effect {
    const drafts = new Array<Draft<unknown>>(states.length);
    const values = new Array<unknown>(states.length);
    for (let index = 0; index < states.length; index++) {
      drafts[index] = openDraft(states[index]);
      values[index] = drafts[index]!.value;
    }
    const { isReversed } = drafts[0]!;
    const copy = Array.isArray(input) ? copyGathered(input, isReversed) : copyJson(input, isReversed);
    const sent: AnyMessage[] = [];
    try {
      refuseLostResult(
        callHandler(() => this.call(values, copy, sent)),
        drafts,
        copy,
      );
    } catch (error) {
      if (isHandlerException(error)) return { ...NO_EFFECT, error: error as Error };
      throw error;
    }
    let isChanged = false;
    for (let index = 0; index < states.length; index++) {
      values[index] = closeDraft(drafts[index]!);
      isChanged ||= values[index] !== states[index];
    }
    return isChanged || sent.length > 0
      ? { after: isChanged ? values : undefined, sent, error: undefined }
      : NO_EFFECT;
  }
}

/** Observing costs more than a plain run, so a handler whose tries lack most runs goes back to drafts for a while. */
const MAX_MISS_SHARE = 1 / 8;
const GRACE_MISSES = 1 << 10;
/** Finding one run among this many in a trie is still faster than making it on drafts. */
const MAX_SCANNED_RUNS = 32;

const createReused = (reuse: Reuse): Reused => ({
  reuse,
  listedCount: 0,
  missCount: 0,
  hasManyRuns: false,
  tries: new Map(),
  results: new Interner(),
});
