/** Whether the state of an actor grows without bound, so that its program cannot be explored. */
import { type Input, inputKey, type LocalState, type TransitionResult } from './local-state.ts';

/** The maximum number of local states of one actor. A role of Paxos has hundreds or thousands within explorable bounds. */
const MOST_STATES = 20_000;
/** Repetitions of a path at most. */
const MOST_PASSES = 100;

/**
 * Describes endless growth after a local state; undefined if there is none. It shows early: messages remain in the network, so that
 * those on the path to the state may be delivered again in the same order, any number of times.
 *
 * @param known all local states of the actor
 */
export function endlessGrowth(
  localState: LocalState,
  inputs: readonly Input[],
  known: ReadonlyMap<string, LocalState>,
  transition: (localState: LocalState, input: Input) => TransitionResult,
): string | undefined {
  const seen = new Set<LocalState>();
  let at: LocalState | undefined = localState;
  while (at && !seen.has(at) && seen.size < MOST_PASSES) {
    seen.add(at);
    for (const input of inputs) {
      const result: TransitionResult | undefined = at && transition(at, input);
      at = result?.kind === 'answer' ? result.to : undefined;
    }
  }
  const hint = 'expected a state with only what later answers depend on';
  if (known.size > MOST_STATES) return `is in one of more than ${MOST_STATES} distinct states: ${hint}`;
  if (seen.size < MOST_PASSES) return undefined;
  const repeated = inputs.length === 1 ? 'this' : 'the path there';
  return `is in a new state each time ${repeated} is repeated, ${MOST_PASSES} times in a row: ${hint}`;
}

/**
 * The inputs on the path to a local state that may occur any number of times. Crashes are bounded, and so are the ballots of a
 * proposer, but not the requests to begin one that it ignores. (A leader may begin a ballot without sending anything.)
 */
export function repeatableInputs(localState: LocalState): Input[] {
  const inputs: Input[] = [];
  for (let { from } = localState; from; from = from.localState.from) {
    const { input } = from;
    if (input === 'restart' || input.type === 'time-out') continue;
    const result = from.localState.transitions.get(inputKey(input))?.result;
    const isIgnored = result?.kind === 'answer' && result.answer.send.length === 0;
    if (input.type !== 'start' || isIgnored) inputs.push(input);
  }
  return inputs.reverse();
}
