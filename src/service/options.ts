/** Validates a service, and prepares the inputs of its clients. */
import { z } from 'zod';
import { assertJson, canonical, noteSystemCall } from '../../model-check/internal.ts';
import { Chance } from '../simulation/chance.ts';
import { describeThrownValue, InputError, parseInput, previewValue } from '../support/input-error.ts';
import type { Service } from './types.ts';

/** The size of the largest cluster, with its spare servers. */
export const MAX_SERVERS = 7;
/** Small clusters are the most likely, because their runs are short and show most bugs. */
const DEFAULT_SIZES = [1, 2, 4, 5, 5, 6, 7, ...Array<number>(18).fill(3)];
const ARBITRARY_SAMPLES = 1000;
/** An input counts as a read if it never changes the model's state in these many walks of this length. */
const MODEL_WALKS = 50;
const MODEL_WALK_LENGTH = 40;

const isFunction = (value: unknown) => typeof value === 'function';
const isInputs = (value: unknown) =>
  Array.isArray(value) ? value.length > 0 : isFunction(value) || isFunction(Object(value).generate);

const Options = z.strictObject({
  start: z.custom<Service['start']>(isFunction, 'expected a function that starts a server'),
  model: z.strictObject({
    state: z.custom<object>(
      (value) => typeof value === 'object' && value,
      'expected an object, such as { value: 0 }',
    ),
    apply: z.custom<Service['model']['apply']>(isFunction, 'expected a function of self and input'),
  }),
  inputs: z.custom<Service['inputs']>(isInputs, 'expected a list of inputs, a function or an arbitrary'),
  sessions: z.boolean().default(true),
  goals: z.array(z.string()).default([]),
  servers: z.array(z.int().min(1).max(MAX_SERVERS)).min(1).default(DEFAULT_SIZES),
  maxDrift: z.number().min(0).max(10).default(0.05),
  failoverMs: z.number().positive().optional(),
  skip: z.array(z.enum(['recovers', 'survives-minority', 'needs-no-retry', 'keeps-leader'])).default([]),
  seed: z
    .int()
    .min(0)
    .max(2 ** 48)
    .default(1),
  runs: z
    .int()
    .min(1)
    .max(2 ** 24)
    .default(2500),
  quiet: z.boolean().default(false),
});

/** A validated service. Its inputs, outputs and states are texts of JSON. */
export interface Subject extends Omit<z.infer<typeof Options>, 'model' | 'inputs'> {
  readonly initialState: string;
  apply(state: string, input: string, client: string): { state: string; output: string };
  drawInput(chance: Chance, unique: string): string;
  /** The inputs that seem to change nothing. They steer the clients and speed up the judge, but decide no verdict. */
  readonly reads: readonly string[];
  /** Some inputs that change the state. */
  readonly writes: readonly string[];
}

/** @param caller the assertion that error messages name */
export async function parseService(caller: string, service: unknown): Promise<Subject> {
  const { model, inputs, ...options } = parseInput(Options, service, (path) => [caller, ...path].join(': '));
  const blaming = <T>(describePlace: () => string, compute: () => T): T => {
    try {
      return compute();
    } catch (cause) {
      throw new InputError(`${caller}: ${describePlace()}: ${describeThrownValue(cause)}`, { cause });
    }
  };

  const listInputs = await toInputLister(inputs);
  const drawInput: Subject['drawInput'] = (chance, unique) =>
    blaming(
      () => 'inputs',
      () => {
        const list = listInputs(unique);
        if (Array.isArray(list) && list.length > 0) return canonical(chance.oneOf(list));
        throw new TypeError(`${previewValue(list)}: expected the function to return a list of inputs`);
      },
    );
  const apply: Subject['apply'] = (state, input, client) =>
    blaming(
      () => `model: apply, for the input ${input} in the state ${state}`,
      () => {
        const self: unknown = JSON.parse(state);
        noteSystemCall();
        const output = canonical(model.apply(self, JSON.parse(input), client) ?? null);
        return { state: serializeState(self), output };
      },
    );
  const initialState = blaming(
    () => 'model: state',
    () => serializeState(model.state),
  );
  const subject = { ...options, initialState, apply, drawInput };
  return { ...subject, ...classifyInputs(caller, subject) };
}

/** A state keeps the order of its keys, on which the model's outputs may depend. */
function serializeState(state: unknown): string {
  assertJson(state);
  return JSON.stringify(state);
}

async function toInputLister(inputs: Service['inputs']): Promise<(unique: string) => unknown> {
  if (typeof inputs === 'function') return inputs;
  if (!('generate' in inputs)) return () => inputs;
  // The samples do not depend on the option `seed`, so that the seed of a failing run repeats that run.
  const samples = await (await import('fast-check')).sample(inputs as never, {
    seed: 1,
    numRuns: ARBITRARY_SAMPLES,
  });
  return () => samples;
}

function classifyInputs(
  caller: string,
  { initialState, apply, drawInput }: Omit<Subject, 'reads' | 'writes'>,
): Pick<Subject, 'reads' | 'writes'> {
  const chance = new Chance(/* seed */ 0, /* stream */ 0);
  const [reads, writes] = [new Set<string>(), new Set<string>()];
  const seen = new Set<string>();
  for (let walk = 0; walk < MODEL_WALKS; walk++) {
    let state = initialState;
    for (let step = 0; step < MODEL_WALK_LENGTH; step++) {
      const input = drawInput(chance, `v${walk}.${step}`);
      const next = apply(state, input, `c${1 + (step % 3)}`).state;
      // One application says too little about an input.
      if (next !== state) writes.add(input);
      else if (seen.has(input)) reads.add(input);
      seen.add(input);
      state = next;
    }
  }
  if (writes.size === 0)
    throw new InputError(`${caller}: model: no input changes the state; expected apply to change self`);
  return { reads: [...reads.difference(writes)], writes: [...writes] };
}
