/** Warns of the properties that claim less than they seem to. */
import { canonical } from '../../json/canonical.ts';
import type { Warning } from '../../system/warning.ts';
import { type Reader, SOURCE } from '../parts/claims.ts';
import { hasEnded, readOperations } from '../parts/linearizable.ts';
import type { View } from '../parts/types.ts';
import type { Search, Subject } from './samples.ts';

export function findTrivialClaims({ properties, explored }: Subject): Warning[] {
  const neverChanges = ({ name, pick = (state) => state }: View) => {
    const states = explored.statesOf(name);
    const textOf = (state: unknown) => canonical(pick(state) ?? null);
    const first = textOf(states[0]);
    return states.every((state) => textOf(state) === first);
  };
  return properties.flatMap(({ name, clauses, step, globalStep, [SOURCE]: source }): Warning[] => {
    const views = source?.readers[0]?.views ?? [];
    if (views.length === 0 || !(clauses || step || globalStep) || !explored.properties.includes(name))
      return [];
    // Each warning is given by itself, because the user may accept another one.
    const warnings: Warning[] = [];
    const repeated = views.find((view, index) => views.indexOf(view) !== index);
    if (repeated)
      warnings.push({
        name: 'repeated-actor',
        subject: name,
        text: `property "${name}" lists ${repeated.name} twice`,
      });
    if (clauses && !source?.observer && takesTooFewStates(source?.readers[0] as Reader))
      warnings.push({
        name: 'missing-parameter',
        subject: name,
        text: `property "${name}" lists ${views.length} actors, but its function has fewer parameters; it gets one state for each actor`,
      });
    if (views.every(neverChanges))
      warnings.push({
        name: 'trivial-property',
        subject: name,
        text: `property "${name}" is trivially true, because nothing that it reads ever changes`,
      });
    if (source?.observer)
      warnings.push(...views.flatMap((view) => findUnansweredOperations(name, view, explored)));
    return warnings;
  });
}

/** Returns whether a predicate names some of its parameters but not all, and has no rest parameter. */
function takesTooFewStates({ views, read }: Reader): boolean {
  return (
    read.length > 0 && read.length < views.length && !/\.\.\.|arguments|native code/.test(read.toString())
  );
}

/** Finds the operations of a client that never get an output, about which linearizability says nothing. */
function findUnansweredOperations(property: string, client: View, explored: Search): Warning[] {
  const operations = explored.statesOf(client.name).flatMap((state) => readOperations(client, state));
  const answered = new Set(
    operations.filter(({ output }) => output !== undefined).map(({ input }) => canonical(input)),
  );
  const inputs = new Set(
    operations.filter((operation) => !hasEnded(operation)).map(({ input }) => canonical(input)),
  );
  return [...inputs]
    .filter((input) => !answered.has(input))
    .map((input) => ({
      name: 'unanswered-operation',
      subject: property,
      text: `property "${property}" says nothing about the operation ${input} of ${client.name}, which never gets an output`,
    }));
}
