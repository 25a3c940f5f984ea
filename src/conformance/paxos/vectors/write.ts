/** Produces the contents of the files that `synod vectors` writes for Paxos, in the format of format.ts. */
import { createHash } from 'node:crypto';
import { canonical } from '../../../../model-check/internal.ts';
import type { PaxosConfiguration } from '../../../../spec/index.ts';
import { uniqueBy } from '../../../support/collections.ts';
import type { PaxosInput } from '../../programs/local-state.ts';
import type { VectorLine, VectorManifest } from './format.ts';
import { type ActorVectors, createRelabelledCopies } from './labels.ts';
import { createLargeSamples, type LargeSample } from './large.ts';
import { type BareMachine, buildMealyMachines, type MealyMachine } from './machine.ts';
import { computeExpectedSteps, generateVectorSuite, type Vector } from './suite.ts';

/**
 * `questions` is the manifest's name for calls. A suffix is a sequence of inputs that is appended to a call to
 * test the resulting state.
 */
type Counts = Pick<VectorManifest['files'][number], 'states' | 'questions' | 'suffixes'>;

/**
 * Generates the test vectors of a configuration. Returns the manifest, and the text of each file by file
 * name.
 *
 * An actor gets one file with the usual names, values and rounds, such as `acceptor-a1.jsonl`, and up to one
 * file for each alternative set of *labels*, that is, other names, values and rounds in the same order (see
 * labels.ts), such as `acceptor-a1-labels-1.jsonl`. Each role also gets files with large inputs (see large.ts).
 */
export async function generateVectorFiles(
  configuration: PaxosConfiguration,
): Promise<{ readonly manifest: VectorManifest; readonly files: ReadonlyMap<string, string> }> {
  const files = new Map<string, string>();
  const manifestEntries: VectorManifest['files'] = [];
  const addFile = (name: string, { self, lines }: ActorVectors, counts: Counts) => {
    const file = `${name}.jsonl`;
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    const steps = lines.reduce((sum, line) => sum + line.steps.length, 0);
    files.set(file, text);
    manifestEntries.push({
      file,
      self,
      vectors: lines.length,
      steps,
      ...counts,
      sha256: computeSha256(text),
    });
  };
  const nameOf = ({ self }: MealyMachine) => `${self.role}-${self.id}`;

  // A Mealy machine is one actor, seen as a function from a state and an input to a next state and messages.
  // `self` is the actor's identity.
  const machines = await buildMealyMachines(configuration);
  for (const machine of machines) {
    const { vectors, stateCount, callCount, suffixCount } = generateVectorSuite(machine);
    const original: ActorVectors = { self: machine.self, lines: vectors.map(toVectorLine) };
    const counts = { states: stateCount, questions: callCount, suffixes: suffixCount };
    addFile(nameOf(machine), original, counts);
    for (const [index, copy] of createRelabelledCopies(configuration, original).entries())
      addFile(`${nameOf(machine)}-labels-${index + 1}`, copy, counts);
  }
  for (const machine of uniqueBy(machines, ({ self }) => self.role))
    for (const sample of createLargeSamples(machine, configuration)) {
      const { self } = sample.machine;
      const lines = sample.inputs.map((inputs) => recordVectorLine(sample.machine, inputs));
      addFile(`${nameOf(machine)}-${sample.label}`, { self, lines }, countCalls(sample));
    }

  const overallDigest = computeSha256(manifestEntries.map(({ sha256 }) => `${sha256}\n`).join(''));
  const manifest: VectorManifest = {
    format: 'synod-vectors/1',
    configuration,
    extraStates: 0,
    files: manifestEntries,
    digest: overallDigest,
  };
  return { manifest, files };
}

/** Counts the distinct local states and calls in the vectors of a sample, which have no suffixes. */
function countCalls({ machine, inputs }: LargeSample): Counts {
  const states = new Set<string>();
  const calls = new Set<string>();
  for (const sequence of inputs) {
    let state = machine.initial;
    for (const input of sequence) {
      states.add(canonical(state));
      calls.add(canonical([state, input]));
      state = machine.take(state, input).state;
    }
  }
  return { states: states.size, questions: calls.size, suffixes: 0 };
}

/** Returns the vector of a machine's responses to some inputs. It has no suffix. */
export const recordVectorLine = (machine: BareMachine, inputs: readonly PaxosInput[]): VectorLine =>
  toVectorLine({ reached: inputs.length, steps: computeExpectedSteps(machine, machine.initial, inputs) });

/**
 * Converts a vector to the published format. `reached` counts the steps before the suffix, `send` has the
 * expected messages, and `may` the optional ones.
 */
export function toVectorLine({ reached, steps }: Vector): VectorLine {
  return {
    reached,
    steps: steps.map(({ input, send, may }) =>
      input === 'restart'
        ? { type: 'restart', send: [] }
        : {
            type: 'step',
            event: input,
            send: [...send],
            ...(may.length === 0 ? {} : { may: [...may] }),
          },
    ),
  };
}

function computeSha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
