/**
 * Lists the runs of one handler or action. A run that the handler's `ReadTrie` lacks is made on drafts of the states.
 *
 * Observing a run costs several times as much as the run itself, and is wasted if the handler reads most of its state.
 * Only a sample of the missing runs is therefore repeated under observation. A run that is needed often is soon in that
 * sample. It enters the trie only if the observed runs have had the same result as the run on drafts.
 */
import { isHandlerException } from '../../gateway/exceptions.ts';
import { mayReuse } from '../../gateway/reuse.ts';
import { canonical, frozenCopy, isDeepFrozen } from '../../json/canonical.ts';
import { isSameJson } from '../../json/equality.ts';
import { ImpureFunction } from '../../system/system-error.ts';
import { partOf, type StateTree, treeOf } from '../../tables/state-tree.ts';
import { type Choice, forEachAlternative, runAlternative, runWithIndexes } from './choices.ts';
import { copyJson, type Draft, type Drafts, MessageDrafts } from './drafts.ts';
import { callHandler, refuseLostResult } from './handlers.ts';
import { areAlike, isKept, Observation, type Template } from './observation.ts';
import { type Leaf, ReadTrie, type Run } from './read-trie.ts';
import { ReusePolicy } from './reuse-policy.ts';
import type { Any, AnyMessage } from './types.ts';

/** The received message, the gathered messages, or nothing. */
type Input = AnyMessage | readonly AnyMessage[] | undefined;

/** Calls the user's function with writable states and a writable input, and appends what it sends to `sent`. */
type Call = (states: readonly Any[], input: Input, sent: AnyMessage[]) => unknown;

type Effect = Pick<Run, 'after' | 'sent' | 'error'>;

const NO_EFFECT: Effect = { after: undefined, sent: frozenCopy([]), error: undefined };

function toRun(effect: Effect | undefined, choice: Choice, isFromTrie = false): Run {
  const { after, sent, error } = effect ?? NO_EFFECT;
  return { choice, after, sent, error, hadNoOption: !effect, isFromTrie };
}

const isSameRun = (first: Run, second: Run): boolean =>
  first.hadNoOption === second.hadNoOption &&
  first.error === second.error &&
  isSameJson(first.after, second.after) &&
  isSameJson(first.choice, second.choice) &&
  isSameJson(first.sent, second.sent);

/** The tries of one handler in one search. */
interface Tries {
  readonly policy: ReusePolicy;
  /** The trie for each received message. */
  readonly byInput: Map<Input, ReadTrie>;
}

interface ObservedRun {
  readonly observation: Observation;
  readonly leaf: Leaf;
  /** Describes each state after the run. The list is empty if a call of `choose` has had no option. */
  readonly templates: readonly Template[];
}

export class HandlerRuns {
  private readonly description: string;
  private readonly sources: readonly Drafts<Any>[];
  private readonly needsChoice: boolean;
  private readonly call: Call;
  private readonly messageDrafts = new MessageDrafts();
  /**
   * Keyed by the tree of the first state. A tree belongs to one search, so a check
   * never uses what an earlier check has observed.
   */
  private readonly tries = new WeakMap<StateTree<unknown>, Tries>();

  /**
   * @param description names the handler in an error
   * @param sources the drafts of each actor whose state the handler gets
   * @param needsChoice whether the runs must name their choices
   */
  constructor(description: string, sources: readonly Drafts<Any>[], needsChoice: boolean, call: Call) {
    this.description = description;
    this.sources = sources;
    this.needsChoice = needsChoice;
    this.call = call;
  }

  /** Returns the run of each alternative. There is at least one. */
  list(states: readonly unknown[], input?: Input): Run[] {
    const trie = this.findTrie(states, input);
    if (trie)
      return trie.list(states, {
        appendRuns: (prefix, runs) => this.runAlternatives(states, input, prefix, runs, trie),
        verifyRun: (indexes, expected) => this.verifyRun(states, input, indexes, expected),
      });
    const runs: Run[] = [];
    this.runAlternatives(states, input, /* prefix */ [], runs, trie);
    return runs;
  }

  private verifyRun(
    states: readonly unknown[],
    input: Input,
    indexes: readonly number[],
    expected: Run,
  ): void {
    const { result, choice } = runWithIndexes(
      () => this.runOnDrafts(states, input),
      indexes,
      () => {},
      this.needsChoice,
    );
    if (isSameRun(toRun(result, choice), expected)) return;
    throw new ImpureFunction(
      `${this.description} in ${states.map(canonical).join(', ')}: a repeated call returned a different result; the function must be pure and depend only on its arguments`,
    );
  }

  /** Returns the run that a choice names, or undefined if the handler does not offer it. Throws its exception. */
  runChoice(states: readonly unknown[], input: Input, choice: Choice): Run | undefined {
    const effect = runAlternative(choice, () => {
      const result = this.runOnDrafts(states, input);
      if (result.error) throw result.error;
      return result;
    });
    return effect && toRun(effect, choice);
  }

  /** Only the states of a search have trees. The same list of gathered messages hardly ever comes again. */
  private findTrie(states: readonly unknown[], input: Input): ReadTrie | undefined {
    const tree = treeOf(states[0]);
    if (!tree || !mayReuse() || (input && (Array.isArray(input) || !isDeepFrozen(input)))) return undefined;
    const trie = this.tries.get(tree)?.byInput.get(input) ?? this.addTrie(tree, states, input);
    for (let index = 1; index < states.length; index++)
      if (treeOf(states[index]) !== trie?.trees[index]) return undefined;
    return trie;
  }

  private addTrie(first: StateTree<unknown>, states: readonly unknown[], input: Input): ReadTrie | undefined {
    const trees = states.flatMap((state) => treeOf(state) ?? []);
    if (new Set(trees).size < states.length) return undefined;
    const tries = this.tries.get(first) ?? { policy: new ReusePolicy(first.tuning), byInput: new Map() };
    const trie = new ReadTrie(trees, tries.policy);
    tries.byInput.set(input, trie);
    this.tries.set(first, tries);
    return trie;
  }

  private runAlternatives(
    states: readonly unknown[],
    input: Input,
    prefix: readonly number[],
    runs: Run[],
    trie: ReadTrie | undefined,
  ): void {
    const addRun = (effect: Effect | undefined, choice: Choice, indexes: readonly number[]) => {
      const run = toRun(effect, choice);
      runs.push(run);
      if (!run.error && trie?.policy.shouldObserve()) this.learn(trie, states, input, indexes, run);
    };
    forEachAlternative(() => this.runOnDrafts(states, input), addRun, this.needsChoice, prefix);
  }

  /** Runs the handler once. The caller determines the results of `choose`. */
  private runOnDrafts(states: readonly unknown[], input: Input): Effect {
    const { sources } = this;
    const drafts = new Array<Draft<unknown>>(sources.length);
    const values = new Array<unknown>(sources.length);
    for (let index = 0; index < sources.length; index++) {
      drafts[index] = sources[index]!.open(states[index]);
      values[index] = drafts[index]!.value;
    }
    const { isReversed } = drafts[0]!;
    const copy = (
      Array.isArray(input) ? this.messageDrafts.copy(input, isReversed) : copyJson(input, isReversed)
    ) as Input;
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
    for (let index = 0; index < sources.length; index++) {
      values[index] = sources[index]!.close(drafts[index]!);
      isChanged ||= values[index] !== states[index];
    }
    return isChanged || sent.length > 0
      ? { after: isChanged ? values : undefined, sent, error: undefined }
      : NO_EFFECT;
  }

  private learn(
    trie: ReadTrie,
    states: readonly unknown[],
    input: Input,
    indexes: readonly number[],
    expected: Run,
  ): void {
    const observeFaithfully = (usesProxies: boolean) => {
      try {
        const run = this.observe(new Observation(usesProxies), trie, states, input, indexes);
        const { observation, leaf } = run;
        return observation.isFaithful() && isSameRun(trie.applyLeaf(leaf, observation.parts), expected)
          ? run
          : undefined;
      } catch {
        // The run on drafts has not thrown, so the handler has noticed the observation or is not pure.
        return undefined;
      }
    };
    const proxied = observeFaithfully(/* usesProxies */ true);
    const direct = proxied && observeFaithfully(/* usesProxies */ false);
    if (!proxied || !direct || !proxied.observation.includesReadsOf(direct.observation)) return;
    if (proxied.templates.every((template, index) => areAlike(template, direct.templates[index]!)))
      trie.add(proxied.observation.log, proxied.leaf);
  }

  private observe(
    observation: Observation,
    { trees }: ReadTrie,
    states: readonly unknown[],
    input: Input,
    indexes: readonly number[],
  ): ObservedRun {
    const values = trees.map((tree, index) =>
      observation.read(tree, partOf(states[index]), /* parent */ -1, index),
    );
    const sent: AnyMessage[] = [];
    const run = () => {
      callHandler(() => this.call(values, copyJson(input), sent));
      return trees.map((tree, index) =>
        observation.describe(tree, values[index], tree.placeOf(observation.parts[index]!)),
      );
    };
    const noteCall = (call: number, optionCount: number) =>
      observation.log.push({ optionCount, index: indexes[call] ?? 0 });
    const { result: templates, choice } = runWithIndexes(run, indexes, noteCall, this.needsChoice);
    const effect = templates && { ...NO_EFFECT, sent: frozenCopy(sent) };
    const leaf = {
      run: toRun(effect, frozenCopy(choice), /* isFromTrie */ true),
      templates: templates?.every(isKept) ? undefined : templates,
    };
    return { observation, leaf, templates: templates ?? [] };
  }
}
