/** The mutants of the gallery next to our roles, and vectors that only our roles pass. */
import { type Counterexample, canonicalSet, check } from '../../../../model-check/internal.ts';
import { PaxosConfiguration, type PaxosSystem, paxos } from '../../../../spec/index.ts';
import {
  demonstration,
  type Mutant,
  mutants,
  restrictToDemonstration,
} from '../../../../spec/mutants/index.ts';
import type { ComparedVersions } from '../../../../src/conformance/paxos/causes/wrong-responses.ts';
import type { VectorLine } from '../../../../src/conformance/paxos/vectors/format.ts';
import { computeResponse, type PaxosActor } from '../../../../src/conformance/paxos/vectors/machine.ts';
import type { PaxosInput } from '../../../../src/conformance/programs/local-state.ts';

export const caught = mutants.filter(({ harmless }) => harmless === undefined);

/** A mutant in its smallest configuration, our roles there, and the shortest run that breaks a requirement. */
export async function demonstrated(
  mutant: Mutant,
): Promise<ComparedVersions & { readonly run: Counterexample }> {
  const theirs = demonstration(mutant);
  const ours = restrictToDemonstration(paxos(PaxosConfiguration.parse(mutant.smallest)), mutant);
  const requirements = theirs.properties.filter(({ kind }) => kind === 'requirement');
  const { counterexample } = await check(theirs, { properties: requirements.map(({ name }) => name) });
  return { ours, theirs, specification: theirs, run: counterexample as Counterexample };
}

/** The first step of a vector at which an actor does not send the expected messages, or -1. */
export function failsAt(system: PaxosSystem, name: string, { steps }: VectorLine): number {
  const actor = system.actors.find((each) => each.name === name) as PaxosActor;
  let state: unknown = actor.initial;
  return steps.findIndex((step) => {
    const input: PaxosInput = step.type === 'restart' ? 'restart' : step.event;
    const answer = computeResponse(actor, state, input);
    state = answer.state;
    return canonicalSet(answer.send) !== canonicalSet(step.send);
  });
}
