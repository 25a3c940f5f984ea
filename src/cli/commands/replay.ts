import { z } from 'zod';
import {
  Counterexample,
  type CounterexampleStep,
  describeStep,
  type Envelope,
  isOfKind,
  leadsTo,
  OUT_OF_REACH,
  type Property,
  type ReferenceState,
  type ReferenceStep,
  Report,
  SimulationReport,
  type System,
} from '../../../model-check/internal.ts';
import { InputError, type Place, parseInput, preview } from '../../input-error.ts';
import { nameOf, readJson } from '../../read-input.ts';
import { follow, keyOf, recordedInitial, wrongAfter } from '../../runs/follow.ts';
import { livenessViolation } from '../../runs/liveness.ts';
import { type AnySystem, buildSystem } from '../../systems/registry.ts';
import { countOf } from '../../words.ts';
import { placeIn } from '../files.ts';
import { isModulePath, loadNamedModule, withModuleErrors } from '../module.ts';
import { printCounterexample } from '../report/print.ts';
import { print, printJson } from '../report/terminal.ts';

/** What a replay needs of a report. */
const Replayable = z.object({
  format: z.enum([Report.shape.format.value, SimulationReport.shape.format.value]),
  system: z.string(),
  configuration: z.record(z.string(), z.json()),
  mutant: z.string().nullable(),
  restricted: z.string().optional(),
  counterexample: Counterexample,
  foreign: z
    .undefined({ error: 'external programs took part in this run: expected a report without them' })
    .optional(),
});
type Replayable = z.infer<typeof Replayable>;

/**
 * `synod replay`: takes a saved counterexample through the real transition functions, step by step and without the engine's
 * tables, and evaluates the property at the end. Returns the exit status: 1 if the violation is confirmed.
 */
export async function runReplay(file: string, { json = false }: { json?: boolean }): Promise<number> {
  const content = readJson(file);
  const place = placeIn(nameOf(file));
  parseInput(Replayable, content, place);
  // The original is used because Zod drops keys named `__proto__`.
  const report = content as Replayable;
  const { module } = report.configuration;
  const system = await systemOf(report, place);
  return await withModuleErrors(typeof module === 'string' ? module : report.system, () => {
    const replayed = replay(system, report.counterexample, place);
    const { property, length, facts } = replayed;
    const summary = `replayed ${countOf(length, 'step')} on the current specification: ${property} is violated`;
    if (json) printJson({ replayed: length, violated: property, facts });
    else print(printCounterexample(replayed, system, ''), '', summary);
    return 1;
  });
}

/** Rebuilds the system of a report. */
export async function systemOf(
  report: Omit<Replayable, 'format' | 'counterexample'>,
  place: Place,
): Promise<AnySystem> {
  const { module } = report.configuration;
  if (module === undefined) {
    const recipe = (path: readonly PropertyKey[]) => path[0] === 'system' || path[0] === 'mutant';
    return buildSystem({ ...report, demonstration: report.restricted !== undefined }, (path) =>
      place(recipe(path) ? path : ['configuration', ...path]),
    ).system;
  }
  if (typeof module !== 'string' || !isModulePath(module)) {
    throw new InputError(
      `${place(['configuration', 'module'])}: ${preview(module)}: expected the path of a module`,
    );
  }
  return await loadNamedModule(module, place(['configuration', 'module']), report.mutant);
}

/**
 * Replays a counterexample.
 *
 * @returns the counterexample with fresh descriptions from the current system
 * @throws InputError naming the first step that the system does not take as recorded
 */
export function replay<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { steps, property: name, length, repeated = 0, initial }: Counterexample,
  place: Place,
): Counterexample {
  const at = (...path: PropertyKey[]) => place(['counterexample', ...path]);
  const property = system.properties.find((candidate) => keyOf(candidate.name) === keyOf(name));
  if (!property)
    throw new InputError(`${at('property')}: ${preview(name)}: expected a property of ${system.name}`);
  if (length !== steps.length)
    throw new InputError(`${at('length')}: ${length}: expected ${steps.length}, the number of steps`);
  const first = recordedInitial(system, initial);
  if (!first)
    throw new InputError(
      `${at('initial')}: ${preview(initial)}: expected an initial state of ${system.name}, by actor`,
    );
  const taken: ReferenceStep<S, M, E>[] = [];
  const replayed: CounterexampleStep[] = [];
  for (const step of follow(system, steps, first)) {
    const index = taken.length;
    taken.push(step);
    const real = describeStep(system, step, index + 1);
    compare(steps[index] as CounterexampleStep, real, (field) => at('steps', index, field));
    replayed.push(real);
  }
  const impossible = steps[taken.length];
  if (impossible)
    throw new InputError(
      `${at('steps', taken.length)}: ${preview(impossible.text)}: expected a step that is enabled there`,
    );
  const states = [first, ...taken.map(({ next }) => next)];
  const state = states.at(-1) as ReferenceState<S, M>;
  const { alwaysReachable, eventually } = property;
  const facts = alwaysReachable
    ? outOfReach(system, alwaysReachable, state, at)
    : eventually
      ? livenessViolation(system, eventually, states, taken, repeated)
      : wrongAfter(property, state, taken.at(-1));
  if (facts === undefined) {
    throw new InputError(`${at()}: ${name} is not violated after ${length} steps: expected that it is`);
  }
  const { statement } = property;
  return {
    ...{ property: name, statement, length, steps: replayed, facts },
    ...(initial && { initial }),
    ...(eventually ? { repeated } : {}),
  };
}

/** Compares a recorded step with the replayed one, except for its description. */
function compare(
  recorded: CounterexampleStep,
  real: CounterexampleStep,
  place: (field: string) => string,
): void {
  const sorted = (values: readonly unknown[]) => keyOf(values.map(keyOf).sort());
  for (const field of ['number', 'role', 'rule', 'message', 'sent', 'changed'] as const) {
    const [one, other] = [recorded[field], real[field]];
    const equal =
      Array.isArray(one) && Array.isArray(other)
        ? sorted(one) === sorted(other)
        : keyOf(one) === keyOf(other);
    if (equal) continue;
    throw new InputError(
      `${place(field)}: ${preview(one)}: expected ${preview(other)}, which is what the function does`,
    );
  }
}

/** The limit of states that a replay explores to confirm unreachability. */
const MOST = 20_000;

/** Confirms that the goal of an `alwaysReachable` property is unreachable, by exploring all later states. */
function outOfReach<S, M extends Envelope, E>(
  system: System<S, M, E>,
  goal: NonNullable<Property<S, M, E>['alwaysReachable']>,
  state: ReferenceState<S, M>,
  at: () => string,
): string | undefined {
  if (goal.unless && isOfKind(goal.unless, state)) return undefined;
  const found = leadsTo(system, state, goal, MOST);
  if (!found)
    throw new InputError(
      `${at()}: more than ${MOST} states can follow: expected few enough to explore them all`,
    );
  return found.leads
    ? undefined
    : `${OUT_OF_REACH} (all later states explored: ${found.met} ${found.met === 1 ? 'state' : 'states'}, this one included)`;
}
