/**
 * The model can follow each step of the code. ../obligations.ts has the notation, and steps.ts defines Before.
 *
 * A `Move` is an action A that a path stands for, with the parameters p that the code determines. The solver may choose
 * the other parameters q, such as a quorum. For each move:
 *
 *     Before ∧ the path makes the move  ⇒  Owns(id, A(p)) ∧ ∃q. Guard(A(p, q))
 *
 * A path may make several moves only with the protocol's `repeatable` action, whose key is the slot. For any two:
 *
 *     Before ∧ p1.key = p2.key  ⇒  p1 = p2
 */
import { parseParameters } from '../../../spec/verification/proofs/queries.ts';
import type { Action, Formula } from '../../../spec/verification/proofs/theory.ts';
import { bindParameters, guardOf, type Move } from '../protocol.ts';
import { and, equals, exists, implies, or } from '../translator/terms.ts';
import { isSingle, type List, list, refuse, type Value } from '../translator/values.ts';
import type { Obligations, Premises } from './collection.ts';

/** Claims that the model allows the actions of a step, and returns the relations that these actions change. */
export function addActionClaims(
  obligations: Obligations,
  premises: Premises,
  sent: List,
  after: Value,
): Action['next'] {
  const { paths, protocol, role } = obligations;
  const moveOf = (message: Value) => role.findMove?.(message, obligations.state, after) as Move;
  const messages = list(
    sent.parts.filter(({ element }) => role.findMove?.(element, obligations.state, after)),
  );
  const silentMove = role.findSilentMove?.(obligations.state, after);
  const moves = [
    ...messages.parts.map(({ element }) => moveOf(element)),
    ...(silentMove ? [silentMove] : []),
  ];
  const [first] = moves;
  if (!first) return {};
  const action = protocol.theory.actions.find(({ name }) => name === first.action) as Action;
  const mapNext = (change: (next: Formula, name: string) => Formula) =>
    Object.fromEntries(Object.entries(action.next).map(([name, next]) => [name, change(next, name)]));

  if (moves.length === 1 && messages.parts.every(isSingle)) {
    addEnabledClaim(obligations, premises, action, first, 'true');
    return mapNext((next) => bindParameters(first, next));
  }

  const { repeatable } = protocol;
  if (!repeatable || silentMove || moves.some((move) => move.action !== repeatable.action))
    refuse(`${premises.subject}: a step that takes several actions of the model`);
  const agree = ({ parameters: a }: Move, { parameters: b }: Move) => {
    const isSame = (name: string) => equals(a[name] as Formula, b[name] as Formula);
    return implies(isSame(repeatable.key), and(...Object.keys(a).map(isSame)));
  };
  for (const { guard, element } of messages.parts.map((part) => paths.pick(part)))
    addEnabledClaim(obligations, premises, action, moveOf(element), guard);
  obligations.add(premises, {
    'a step proposes one value in a slot': paths.every(messages, (a) =>
      paths.every(messages, (b) => agree(moveOf(a), moveOf(b))),
    ),
  });
  // The repeatable action only adds to its relations, so the effect of all moves is the union of their effects.
  return mapNext((next, name) => {
    const variables = parseParameters(protocol.theory.state[name] as string).map((each) => each.name);
    return or(
      `(${name} ${variables.join(' ')})`,
      paths.some(messages, (message) => bindParameters(moveOf(message), next)),
    );
  });
}

/** The solver matches constants far better than terms that contain quantifiers, so each parameter gets a name. */
function addEnabledClaim(
  obligations: Obligations,
  premises: Premises,
  action: Action,
  move: Move,
  condition: Formula,
): void {
  const all = parseParameters(action.parameters);
  const open = all.filter(({ name }) => !(name in move.parameters));
  const known = all.filter(({ name }) => name in move.parameters);
  const parameters = Object.fromEntries(
    known.map(({ name, sort }) => [name, obligations.paths.createUnknown(name, sort)]),
  );
  const areNamed = known.map(({ name }) => `(= ${parameters[name]} ${move.parameters[name]})`);
  const isAllowed = and(obligations.role.owns[action.name] ?? 'false', exists(open, guardOf(action)));
  obligations.add(
    { ...premises, given: [...premises.given, condition, ...areNamed] },
    { [`the model allows "${action.name}"`]: bindParameters({ ...move, parameters }, isAllowed) },
  );
}
