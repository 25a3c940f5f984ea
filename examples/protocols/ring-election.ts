/**
 * Leader election in a ring (Chang and Roberts, 1979): each candidate sends its number round the ring, and wins if it comes back; a
 * candidate with a smaller number drops it. The example shows that this does more than save messages: where one can overtake another,
 * a number might come back although a smaller one is on its way.
 */
import { design, protocol } from 'synod';

const { action, actor, always, choose, eventually, sometimes, system, view } = protocol();

const numbers = [1, 2, 3];

/** A node that is no candidate has lost from the beginning. */
const initial = (isCandidate: boolean) => ({
  isCandidate,
  hasBegun: false,
  status: (isCandidate ? 'running' : 'lost') as 'running' | 'lost' | 'won',
  /** What it has yet to receive, in any order. */
  inbox: {} as Record<number, true>,
});
const node = (name: string) =>
  actor(name, { state: initial(true), initials: [initial(true), initial(false)] });
const [n1, n2, n3] = [node('n1'), node('n2'), node('n3')];
const statuses = [n1, n2, n3].map((each) => view(each, ({ status }) => status));
const ring = [
  { own: 1, pair: [n1, n2] },
  { own: 2, pair: [n2, n3] },
  { own: 3, pair: [n3, n1] },
] as const;

const begin = ring.map(({ own, pair }) =>
  action('begin', pair, (self, next) => {
    if (self.hasBegun) return;
    self.hasBegun = true;
    if (self.isCandidate) next.inbox[own] = true;
  }),
);

const receive = (dropsLarger: boolean) =>
  ring.map(({ own, pair }) =>
    action('receive', pair, (self, next) => {
      if (!self.hasBegun) return;
      const number = choose(numbers.filter((candidate) => self.inbox[candidate]));
      delete self.inbox[number];
      if (self.status !== 'lost') {
        if (number === own) self.status = 'won';
        if (number < own) self.status = 'lost';
        if (number === own || (number > own && dropsLarger)) return;
      }
      next.inbox[number] = true;
    }),
  );

const election = (dropsLarger: boolean) =>
  system('ring election', {
    actors: [n1, n2, n3],
    actions: [...begin, ...receive(dropsLarger)],
    fairness: { weak: ['begin', 'receive'] },
    properties: [
      always(
        'when one has won, the others have lost',
        statuses,
        (...all) => !all.includes('won') || all.filter((status) => status === 'lost').length === 2,
      ),
      eventually(
        'a candidate wins',
        [n1, n2, n3],
        (...states) =>
          states.some(({ status }) => status === 'won') || states.every((state) => !state.isCandidate),
      ),
      sometimes('the last node wins', [n3], ({ status }) => status === 'won'),
    ],
  });

export default design({
  parameters: { dropsLarger: true },
  system: ({ dropsLarger }) => election(dropsLarger),
  variants: {
    // A candidate passes on larger numbers, too.
    mutant: { parameters: { dropsLarger: false }, violates: 'when one has won, the others have lost' },
  },
});
