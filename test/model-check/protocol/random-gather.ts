/** Random designs in which three interchangeable voters send messages of two types, and some actors gather them. */
import { subsets } from '../../../model-check/protocol/parts/subsets.ts';
import type { Any, GatherHandler } from '../untyped.ts';
import { actor, always, choose, createPicker, hashOf, range, system } from './helpers.ts';

export const VOTERS = ['a', 'b', 'c'];
const VALUE_COUNT = 3;

/** The ways in which a design treats one voter, the *outsider*, differently from the others. */
export const ASYMMETRIES = [
  // One type lacks the first group that has the outsider.
  'quorum',
  // The handler ignores some sets that have a message of the outsider.
  'ignored',
  // Such sets have another result.
  'result',
  // Only such sets of several messages are ignored, which may change no more than the field `isComplete` of an event.
  'superset',
] as const;
export type Asymmetry = (typeof ASYMMETRIES)[number];

/** Builds the same design for the same arguments. An asymmetry need not be reachable. */
export function buildGatherDesign(seed: number, asymmetry?: Asymmetry, givenTypes?: string[]) {
  const pick = createPicker(seed);
  // A symmetry renames the last types, since they are the names of the voters.
  const types = givenTypes ?? pick([['vote', 'ack'], ['vote', 'ack'], ['vote', 'ack'], ['vote'], VOTERS]);
  const hasNamedTypes = types === VOTERS;
  const groupSizes = types.map(() => (hasNamedTypes ? 2 : pick([1, 2, 2, 3])));
  const outsider = pick(VOTERS);
  const unfairType = pick(types);
  const rarity = pick([2, 3]);
  const doVotersGather = !hasNamedTypes && pick([false, false, true]);
  const recordsSenders = pick([false, false, true]);
  const mayCrash = !doVotersGather && pick([false, false, true]);
  const options = pick([[0], [0], [0, 1]]);
  const recipients = doVotersGather ? VOTERS : ['box'];

  /** Returns the next value, which depends on neither the order nor the senders of the messages, if all is fair. */
  function findNextValue(type: string, value: number, messages: readonly Any[]): number {
    const contents = messages.map(({ content }) => content).sort();
    const hash = hashOf(seed, hasNamedTypes ? '' : type, value, contents);
    const next = hash % rarity === 0 ? Math.min(VALUE_COUNT - 1, value + 1 + ((hash >>> 8) % 2)) : value;
    const isUnfair =
      type === unfairType && (hash >>> 16) % 2 === 0 && messages.some(({ from }) => from === outsider);
    if (!isUnfair) return next;
    if (asymmetry === 'ignored' || (asymmetry === 'superset' && messages.length > 1)) return value;
    return asymmetry === 'result' ? VALUE_COUNT - 1 : next;
  }

  const gather = Object.fromEntries(
    types.map((type, index) => {
      const groups = subsets(VOTERS, groupSizes[index]!);
      const dropped = groups.find((group) => group.includes(outsider));
      const dropsGroup = asymmetry === 'quorum' && type === unfairType && groups.length > 1;
      const handle: GatherHandler = (self, messages) => {
        const next = findNextValue(type, self.value, messages);
        if (next === self.value) return;
        self.value = next;
        if (recordsSenders && !doVotersGather)
          self.senders = [...new Set(messages.map(({ from }) => from))].sort();
      };
      return [type, { from: groups.filter((group) => !dropsGroup || group !== dropped), handle }];
    }),
  );

  const voters = VOTERS.map((name) =>
    actor(name, {
      state: { sent: 0, value: 0 },
      steps: {
        speak(self, send) {
          if (self.sent === (doVotersGather ? 1 : 2)) return;
          const type = hasNamedTypes
            ? name
            : doVotersGather
              ? choose(types)
              : givenTypes
                ? choose(types.filter((_, index) => index % 2 === self.sent))
                : types[self.sent % types.length];
          send(recipients, { type, content: self.sent++ === 0 && !doVotersGather ? choose(options) : 1 });
        },
      },
      ...(doVotersGather && { gather }),
    }),
  );
  const box = actor('box', {
    state: { value: 0, senders: [] },
    gather,
    crash(self) {
      self.value = 0;
    },
  });
  const gatherers = doVotersGather ? voters : [box];
  return system('random gather', {
    actors: doVotersGather ? voters : [box, ...voters],
    interchangeable: VOTERS,
    ...(mayCrash && { crashes: 1, restarts: 'sometimes' }),
    properties: range(VALUE_COUNT).map((value) =>
      always(`not ${value}`, gatherers, (...states) => states.some((state) => state.value !== value)),
    ),
  });
}
