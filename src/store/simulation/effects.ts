/**
 * The effects of faults, with their descriptions. They are counted when a fault hits a node or a message: a fault that
 * hits nothing tests nothing.
 */
export const EFFECTS = {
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
  full: 'writes to a full disk',
  slow: 'writes to a slow disk',
  waited: 'events delayed by a paused node',
  drifted: 'timers of a drifting clock',
  moved: 'membership changes',
  locked: 'locks acquired',
} as const;

export type Effect = keyof typeof EFFECTS;
export type Effects = Record<Effect, number>;

/** Counts one, or several, of an effect. */
export type Count = (effect: Effect, times?: number) => void;

/** Each effect with a number. */
export function effectsBy(numberOf: (effect: Effect) => number): Effects {
  const effects = Object.keys(EFFECTS) as Effect[];
  return Object.fromEntries(effects.map((effect) => [effect, numberOf(effect)])) as Effects;
}
