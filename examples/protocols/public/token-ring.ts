/**
 * Dijkstra's self-stabilizing token ring (EWD 426). The first node has a token if its counter equals that of its
 * predecessor, and any other node has a token if the counters differ. Whatever the counters are at the start, only one
 * token remains in the end.
 *
 * This is a rewrite of the specification ewd426/TokenRing by Markus Kuppe and Murat Demirbas in
 * https://github.com/tlaplus/Examples.
 */
import { design, protocol } from 'synod';

const { action, actor, always, eventuallyAlways, system } = protocol();

export default design({
  parameters: { nodes: 6, values: 6, isFair: true },

  system: ({ nodes: length, values, isFair }) => {
    const initials = Array.from({ length: values }, (_, counter) => ({ counter }));
    const nodes = Array.from({ length }, (_, index) =>
      actor(`n${index}`, { state: { counter: 0 }, initials }),
    );

    const actions = nodes.map((node, index) => {
      const pair = [node, nodes.at(index - 1) as typeof node] as const;
      if (index === 0)
        return action(`${node.name} counts up`, pair, (self, predecessor) => {
          if (self.counter === predecessor.counter) self.counter = (self.counter + 1) % values;
        });
      return action(`${node.name} copies`, pair, (self, predecessor) => {
        self.counter = predecessor.counter;
      });
    });

    /** The nodes before the token have the first node's counter, and all other nodes are one behind. */
    const hasOneToken = (counters: readonly number[]) => {
      const [first = 0] = counters;
      const token = counters.findIndex((counter) => counter !== first);
      return token === -1 || counters.slice(token).every((counter) => (counter + 1) % values === first);
    };

    return system('token ring', {
      actors: nodes,
      actions,
      // One condition covers all actions: some node keeps running.
      fairness: { weak: isFair ? [actions.map(({ name }) => name)] : [] },
      properties: [
        ...nodes.map((node) =>
          always(
            `the counter of ${node.name} is in range`,
            [node],
            ({ counter }) => counter >= 0 && counter < values,
          ),
        ),
        eventuallyAlways('one token remains', nodes, (...states) =>
          hasOneToken(states.map(({ counter }) => counter)),
        ),
      ],
    });
  },

  variants: {
    unfair: { parameters: { isFair: false }, violates: 'one token remains' },
    'unfair-small-ring': {
      parameters: { nodes: 4, values: 4, isFair: false },
      violates: 'one token remains',
    },
  },
});
