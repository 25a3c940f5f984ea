/** Finds the clock and random numbers in a system that no fresh realm can load, such as one in a test file. */
import type { Envelope, System } from '../system/system.ts';
import type { Warning } from '../system/warning.ts';
import { prepareRepetition, type Recordings } from './fresh-realm.ts';

export const IMPURITIES = [
  {
    feature: 'clock',
    name: 'reads-clock',
    use: 'reads the clock',
    advice: 'the checker has no time, so model a timeout as a step that may happen at any moment',
  },
  {
    feature: 'randomness',
    name: 'uses-randomness',
    use: 'calls Math.random',
    advice: 'call choose, which tries every alternative',
  },
  {
    feature: 'crypto',
    name: 'uses-randomness',
    use: 'takes random values from crypto',
    advice: 'call choose, which tries every alternative',
  },
] as const;

const TEMPORAL_CLOCKS = ['instant', 'plainDateISO', 'plainDateTimeISO', 'plainTimeISO', 'zonedDateTimeISO'];
const CONSOLE_METHODS = [
  'log',
  'info',
  'debug',
  'warn',
  'error',
  'dir',
  'table',
  'trace',
  'time',
  'timeEnd',
  'timeLog',
];

type Impurity = (typeof IMPURITIES)[number];
type StandIn = readonly [owner: object, name: string, value: unknown];

/** Repeats the recorded calls, and warns of each function that uses the clock or random numbers. */
export function findHostCalls<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { searches }: Recordings,
): Warning[] {
  const warnings = new Map<string, Warning>();
  const used = new Set<Impurity>();
  for (const search of searches) {
    const callLog = prepareRepetition(system, search);
    withStandIns(createStandIns(used), () => {
      for (const call of search.calls) {
        used.clear();
        callLog.respondsAsRecorded(call);
        for (const { name, use, advice } of used) {
          if (warnings.has(name)) continue;
          warnings.set(name, { name, text: `${callLog.describeCall(call)}: the function ${use}; ${advice}` });
        }
      }
    });
  }
  return [...warnings.values()];
}

/**
 * The stand-ins of the clocks and of the random numbers give the real results, and only note that they were called.
 * Only globals get a stand-in. Named imports from `node:crypto` would need `syncBuiltinESMExports`, which also copies the
 * user's mocks of other built-in modules into all imports, where they stay after the test has restored the originals.
 */
function createStandIns(used: Set<Impurity>): StandIn[] {
  const [clock, randomness, cryptoValues] = IMPURITIES;
  const watch = <F extends () => unknown>(real: F, impurity: Impurity, traps: ProxyHandler<F> = {}): F =>
    new Proxy(real, {
      ...traps,
      apply(target, self, args) {
        used.add(impurity);
        return Reflect.apply(target, self, args);
      },
    });
  const date = watch(Date, clock, {
    construct(target, args, newTarget) {
      if (args.length === 0) used.add(clock);
      return Reflect.construct(target, args, newTarget);
    },
  });
  // Node and browsers may lack `Temporal`, and a browser has `randomUUID` only on a secure page.
  const watchMethods = (owner: object | undefined, names: readonly string[], impurity: Impurity): StandIn[] =>
    names.flatMap((name) =>
      owner && Reflect.get(owner, name) ? [[owner, name, watch(Reflect.get(owner, name), impurity)]] : [],
    );
  return [
    ...watchMethods(Math, ['random'], randomness),
    ...watchMethods(globalThis.crypto, ['getRandomValues', 'randomUUID'], cryptoValues),
    ...watchMethods(globalThis.process, ['hrtime', 'uptime'], clock),
    ...watchMethods(globalThis.process?.hrtime, ['bigint'], clock),
    ...watchMethods(globalThis.performance, ['now'], clock),
    ...watchMethods(globalThis.Temporal?.Now, TEMPORAL_CLOCKS, clock),
    ...watchMethods(Date, ['now'], clock),
    [globalThis, 'Date', date],
    // The console of a test framework reads the clock for its own timestamps.
    ...CONSOLE_METHODS.map((name): StandIn => [console, name, () => {}]),
  ];
}

/** The task is synchronous, so the originals are back before any other code of the user's process runs. */
function withStandIns(standIns: readonly StandIn[], task: () => void): void {
  const originals = standIns.map(([owner, name]) => Object.getOwnPropertyDescriptor(owner, name));
  try {
    for (const [owner, name, value] of standIns)
      Reflect.defineProperty(owner, name, { value, configurable: true, writable: true });
    task();
  } finally {
    for (const [index, [owner, name]] of standIns.entries()) {
      const original = originals[index];
      if (original) Reflect.defineProperty(owner, name, original);
      else Reflect.deleteProperty(owner, name);
    }
  }
}
