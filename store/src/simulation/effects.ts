/**
 * The effects of faults, and two other events that a simulation counts (`moved`, `locked`), each with the
 * text under which it is printed. An effect is counted when a fault actually hits a node or a message,
 * because a fault that hits nothing tests nothing. The keys appear in JSON reports.
 */
export const EFFECT_LABELS = {
  lost: 'messages lost',
  duplicated: 'messages duplicated',
  delayed: 'messages delayed',
  overtaken: 'messages reordered',
  cutOff: 'messages dropped by a partition',
  cutOffOneWay: 'messages dropped by a one-way partition',
  crashes: 'crashes',
  unsynced: 'unsynced writes lost',
  torn: 'writes torn',
  refused: 'damaged disks refused',
  outdated: 'older copies of a disk refused',
  full: 'writes to a full disk',
  slow: 'writes to a slow disk',
  waited: 'events delayed by a paused node',
  drifted: 'timers of a drifting clock',
  moved: 'membership changes',
  locked: 'locks acquired',
} as const;

export type FaultEffect = keyof typeof EFFECT_LABELS;
/** How often each effect has occurred. */
export type EffectCounts = Record<FaultEffect, number>;

/** Records that an effect has occurred, once by default. */
export type CountEffect = (effect: FaultEffect, times?: number) => void;

/** Builds a table with a count for every effect. */
export function createEffectCounts(getCount: (effect: FaultEffect) => number): EffectCounts {
  const effects = Object.keys(EFFECT_LABELS) as FaultEffect[];
  return Object.fromEntries(effects.map((effect) => [effect, getCount(effect)])) as EffectCounts;
}
