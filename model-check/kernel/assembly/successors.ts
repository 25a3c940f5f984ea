/** AssemblyScript. The successors of a state, from its cells: `Expansion.successors`. */
import { COLUMN, FIELDS, SKIPPED, SLEEP_SETS } from './columns';
import { order, represent } from './orbit';
import { lookUp, Pairs, UNKNOWN } from './pairs';
import { cells, masksOf, Source, Steps, sourceAt, sourceCount } from './sources';
import { isSame, replace, stateSize, WORD, xor } from './state';

/** Bytes of a successor: see `Expansion`. */
export let successorSize: usize = 0;

/** What `expand` returns instead of an address: a table lacks an entry, or there is no room. */
export const MISSING: usize = 0;
export const FULL: usize = 1;
/** State-changing steps of the latest state that its sleep set has left out. */
export let skipped: u32 = 0;

/** The bits that it flips in a state follow. */
@unmanaged class Step {
  /** The sources that may stay asleep, and the property checks due. */
  unaffected: u32;
  due: u32;
  transition: u32;
  /** Whether it changes nothing but, perhaps, records of observers. */
  isLoop: u32;
  effects: usize;
  effectsEnd: usize;
}
/** A label for an observer. Those for one observer are adjacent. */
@unmanaged class Effect {
  field: u32;
  label: u32;
  table: Pairs;
}

/** Writes the successors of a record from `from` on, and returns their end. `line` is its address in column 0. */
// @ts-ignore: decorator
@inline export function expand(record: usize, line: usize, from: usize, limit: usize): usize {
  const sleepSet = load<u32>(line, SLEEP_SETS);
  let to = from;
  skipped = load<u32>(line, SKIPPED);
  for (let first: u32 = 0; first < sourceCount; first += 32)
    for (let left = load<u32>(line + masksOf(first)); left != 0; left &= left - 1) {
      const number = first + ctz(left);
      const cell = load<u32>(line + cells + COLUMN * number);
      if (cell == UNKNOWN) return MISSING;
      const steps = changetype<Steps>(<usize>cell);
      const source = sourceAt(number);
      if (to + steps.count * successorSize > limit) return FULL;
      if (steps.plain == 0) {
        to = takeIntricate(record, line, source, steps, sleepSet, to);
        if (to == MISSING) return MISSING;
      } else
        for (let k: u32 = 0; k < steps.count; k++, to += successorSize)
          take(record, source, stepAt(steps, k), sleepSet, to);
    }
  if (order != 0) for (let at = from; at < to; at += successorSize) if (!represent(at)) return MISSING;
  return to;
}

// @ts-ignore: decorator
@inline function take(state: usize, source: Source, step: Step, sleepSet: u32, to: usize): void {
  xor(to, state, changetype<usize>(step) + offsetof<Step>());
  store<u32>(to + stateSize, (sleepSet | source.before) & source.independent & step.unaffected);
  store<u32>(to + stateSize, step.due, WORD);
}

function takeIntricate(
  state: usize,
  line: usize,
  source: Source,
  steps: Steps,
  sleepSet: u32,
  to: usize,
): usize {
  for (let k: u32 = 0; k < steps.count; k++) {
    const step = stepAt(steps, k);
    if (source.rivals != 0 && isOffered(source.rivals, line, step.transition)) continue;
    if (sleepSet & source.bit && !step.isLoop) {
      skipped += 1;
      continue;
    }
    take(state, source, step, sleepSet, to);
    if (!observe(step, line, to)) return MISSING;
    if (!isSame(to, state)) to += successorSize;
  }
  return to;
}

/** Updates the records of observers and ordered links; false if one is not known. */
function observe(step: Step, line: usize, successor: usize): bool {
  let field = UNKNOWN;
  let record: u32 = 0;
  for (let at = step.effects; at < step.effectsEnd; at += offsetof<Effect>()) {
    const effect = changetype<Effect>(at);
    if (effect.field != field) record = load<u32>(line + COLUMN * effect.field, FIELDS);
    field = effect.field;
    const next = lookUp(effect.table, effect.label, record);
    if (next == UNKNOWN) return false;
    replace(successor, field, record, next);
    record = next;
  }
  return true;
}

function isOffered(rivals: usize, line: usize, transition: u32): bool {
  for (let at = rivals; load<i32>(at) >= 0; at += WORD) {
    const steps = changetype<Steps>(load<usize>(line + cells + COLUMN * load<u32>(at)));
    if (changetype<usize>(steps) == 0) continue;
    for (let k: u32 = 0; k < steps.count; k++) if (stepAt(steps, k).transition == transition) return true;
  }
  return false;
}

// @ts-ignore: decorator
@inline function stepAt(steps: Steps, at: u32): Step {
  return changetype<Step>(changetype<usize>(steps) + offsetof<Steps>() + at * (offsetof<Step>() + stateSize));
}
