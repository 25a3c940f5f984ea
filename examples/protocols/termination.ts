/**
 * Termination detection (Dijkstra, Feijen and van Gasteren, EWD 840): nodes work, finish, and wake one another. A token goes round them
 * from the last to the first, which knows that all have finished when the token returns white and it is white itself. The example
 * shows why a node becomes black when it wakes a later one: the token may have passed that one.
 */
import { design, protocol } from 'synod';

const { action, actor, always, sometimes, system } = protocol();

/** It begins in any state. */
const node = (name: string) =>
  actor(name, {
    state: { isActive: false, isBlack: false },
    initials: [true, false].flatMap((isActive) => [true, false].map((isBlack) => ({ isActive, isBlack }))),
    steps: {
      finish(self) {
        self.isActive = false;
      },
    },
  });
const [n0, n1, n2] = [node('n0'), node('n1'), node('n2')];
const nodes = [n0, n1, n2];

const token = actor('token', {
  state: { at: 0, isBlack: true },
  initials: nodes.map((_, at) => ({ at, isBlack: true })),
});

/** The first node sends a white token, again and again until one returns white. */
const pass = nodes.map((node, number) =>
  action('pass the token', [node, token], (self, token) => {
    const isBlack = self.isBlack || token.isBlack;
    const mayPass = isBlack || (number > 0 && !self.isActive);
    if (token.at !== number || !mayPass) return;
    token.at = (number + nodes.length - 1) % nodes.length;
    token.isBlack = number > 0 && isBlack;
    self.isBlack = false;
  }),
);

const wake = (blackens: boolean) =>
  nodes.flatMap((node, number) =>
    nodes.flatMap((other, at) => {
      if (other === node) return [];
      return action(`wake n${at}`, [node, other], (self, other) => {
        if (!self.isActive) return;
        other.isActive = true;
        if (blackens && at > number) self.isBlack = true;
      });
    }),
  );

type State = typeof n0.initial;
const isDetected = (token: { at: number; isBlack: boolean }, first: State) =>
  token.at === 0 && !token.isBlack && !first.isBlack && !first.isActive;

const termination = (blackens: boolean) =>
  system('termination detection', {
    actors: [...nodes, token],
    actions: [...pass, ...wake(blackens)],
    properties: [
      always(
        'all have finished when the first node says so',
        [token, n0, n1, n2],
        (token, first, ...others) => !isDetected(token, first) || others.every(({ isActive }) => !isActive),
      ),
      sometimes('the first node says so', [token, n0], isDetected),
    ],
  });

export default design({
  parameters: { blackens: true },
  system: ({ blackens }) => termination(blackens),
  variants: {
    // No node becomes black.
    mutant: { parameters: { blackens: false }, violates: 'all have finished when the first node says so' },
  },
});
