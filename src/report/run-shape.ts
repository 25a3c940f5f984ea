/** Says whether a counterexample is a shortest run, and where its cycle starts. The site uses this file too. */

import { type Counterexample, selectPropertyToShow } from '../../model-check/internal.ts';
import { formatInteger } from '../support/words.ts';
import type { AnySystem } from '../systems/registry.ts';
import { isWalkReport } from './formats.ts';
import type { AnyReport } from './rows.ts';

/**
 * Returns the remark that says whether the counterexample is a shortest run. For random walks, it also names
 * the counterexample's walk, which is the `first` that violated the property.
 */
export function describeMinimality(
  report: AnyReport,
  { properties = [] }: Partial<Pick<AnySystem, 'properties'>>,
): string {
  if (isWalkReport(report)) {
    const walk =
      report.counterexample?.recovery?.walk ?? selectPropertyToShow(report.properties)?.first?.walk;
    return ` (walk ${formatInteger(walk ?? 0)}; not necessarily the shortest run)`;
  }
  if (report.counterexample?.isShortest === false) return ' (not necessarily the shortest run)';
  // A fair run is not minimized, and a failed scripted run is as long as the part of the script that works.
  const isScripted = properties.some(
    ({ name, possibleRun }) => possibleRun && name === report.counterexample?.property,
  );
  if (isScripted || report.counterexample?.repeated !== undefined) return '';
  const isPartial = report.restricted || report.deadMessages?.unverified;
  return isPartial ? ' (the shortest of the runs explored)' : ' (the shortest run)';
}

/** A stall that the wrapper may cause is not called a violation. */
export const nameFailure = ({ property, recovery }: Counterexample): string =>
  recovery?.doubt ? 'the servers stall' : `${property} is violated`;

/** Returns the number of the first step of the cycle, and a caption. Returns undefined if there is no cycle. */
export function findCycle({ length, repeated }: Counterexample): { start: number; text: string } | undefined {
  if (!repeated) return undefined;
  const start = length - repeated + 1;
  const subject = repeated === 1 ? `step ${start} repeats` : `steps ${start} to ${length} repeat`;
  return { start, text: `cycle: ${subject} forever` };
}

/** Returns the captions that divide a run, each with the number of the step that it precedes. */
export function listCaptions(counterexample: Counterexample): { start: number; text: string }[] {
  const { recovery } = counterexample;
  if (!recovery) return [findCycle(counterexample) ?? []].flat();
  return [
    {
      start: recovery.start,
      text: `the faults end: ${recovery.connected.toSorted().join(', ')} stay connected`,
    },
    { start: recovery.repeatsFrom, text: 'from here on, rounds like the following repeat' },
  ];
}

type Steps = Counterexample['steps'];

/** Shortens a run of servers for reading. The last step and the steps after captions stay as they are. */
export function foldSteps(counterexample: Counterexample): Steps {
  const { steps } = counterexample;
  const kept = new Set([steps.length, ...listCaptions(counterexample).map(({ start }) => start)]);
  return foldTimers(foldRepeats(steps, kept), kept);
}

/** Folds consecutive steps in which a timer of the same name fires without a vote or a decision, as a flush does. */
function foldTimers(steps: Steps, kept: ReadonlySet<number>): Steps {
  const findQuietTimer = ({ event, text, changed, number }: Steps[number]): string | undefined => {
    const { type, name } = Object(event);
    // The text of a step ends with its effects, if it has any.
    return type === 'timer' && text.endsWith(` ${name}`) && changed.length === 0 && !kept.has(number)
      ? name
      : undefined;
  };
  const groups: Steps[] = [];
  for (const step of steps) {
    const name = findQuietTimer(step);
    const group = groups.at(-1);
    if (group && name !== undefined && name === findQuietTimer(group[0]!)) group.push(step);
    else groups.push([step]);
  }
  return groups.map(([first, ...others]) => {
    if (others.length === 0) return first!;
    const actors = [first!, ...others].map(({ actor }) => actor).join(', ');
    return {
      ...first!,
      text: `(steps ${first!.number} to ${others.at(-1)!.number}) ${actors} fire the timer ${findQuietTimer(first!)}`,
    };
  });
}

/** A few repeated steps are more likely the duplicates that cause a violation than heartbeats. */
const MIN_FOLDED_STEPS = 4;

/** Replaces each stretch of steps that repeats an earlier stretch word for word by one step that says so. */
function foldRepeats(steps: Steps, kept: ReadonlySet<number>): Steps {
  const countRepeated = (earlier: number, later: number) => {
    let count = 0;
    while (!kept.has(later + count + 1) && steps[earlier + count]?.text === steps[later + count]?.text)
      count++;
    return count;
  };
  let next = 0;
  return steps.flatMap((step, index) => {
    if (index < next) return [];
    const counts = steps.slice(0, index).map((_, earlier) => countRepeated(earlier, index));
    const count = Math.max(0, ...counts);
    if (count < MIN_FOLDED_STEPS) return [step];
    next = index + count;
    const first = counts.indexOf(count) + 1;
    const last = Math.min(index, first + count - 1);
    return [
      {
        ...step,
        text: `(steps ${index + 1} to ${next} repeat ${first === last ? `step ${first}` : `steps ${first} to ${last}`})`,
      },
    ];
  });
}
