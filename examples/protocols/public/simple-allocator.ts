/**
 * An allocator hands out resources, possibly only a part of a request at a time. Clients compete for the resources,
 * so a client is served only if the allocator is strongly fair to that client.
 *
 * This is a rewrite of Stephan Merz's specification allocator/SimpleAllocator in https://github.com/tlaplus/Examples.
 */
import { design, protocol } from 'synod';

const { action, actor, always, alwaysEventually, choose, deadlockFree, leadsTo, system } = protocol();

/** Sets are sorted lists, so that equal sets are equal states. */
function nonEmptySubsets(set: readonly string[]): string[][] {
  const subsets: string[][] = [];
  for (const member of set) subsets.push([member], ...subsets.map((subset) => [...subset, member].sort()));
  return subsets;
}
const without = (set: readonly string[], removed: readonly string[]) =>
  set.filter((member) => !removed.includes(member));
const numbered = (prefix: string, length: number) =>
  Array.from({ length }, (_, index) => `${prefix}${index + 1}`);

const createClient = (name: string, resources: readonly string[]) =>
  actor(name, {
    state: { wanted: [] as string[], held: [] as string[] },
    steps: {
      request(self) {
        if (self.wanted.length === 0 && self.held.length === 0)
          self.wanted = choose(nonEmptySubsets(resources));
      },
      // Returning resources is split into three steps, because their fairness differs.
      returnSome(self) {
        self.held = choose(nonEmptySubsets(self.held).filter((kept) => kept.length < self.held.length));
      },
      returnAllEarly(self) {
        if (self.wanted.length > 0) self.held = [];
      },
      returnAllWhenServed(self) {
        if (self.wanted.length === 0) self.held = [];
      },
    },
  });

export default design({
  parameters: {
    clients: 3,
    resources: 2,
    allocationFairness: 'strong' as 'strong' | 'weak' | 'none',
    mustReturn: 'always' as 'always' | 'when served' | 'never',
  },

  system: ({ clients: clientCount, resources: resourceCount, allocationFairness, mustReturn }) => {
    const resources = numbered('r', resourceCount);
    const clients = numbered('c', clientCount).map((name) => createClient(name, resources));

    const allocations = clients.map((client) => {
      const rivals = clients.filter((other) => other !== client);
      return action(`allocate to ${client.name}`, [client, ...rivals], (self, ...others) => {
        const taken = [self, ...others].flatMap(({ held }) => held);
        const granted = choose(nonEmptySubsets(without(self.wanted, taken)));
        self.held = [...self.held, ...granted].sort();
        self.wanted = without(self.wanted, granted);
      });
    });
    const allocationNames = allocations.map(({ name }) => name);

    return system('simple allocator', {
      actors: clients,
      actions: allocations,
      fairness: {
        strong: allocationFairness === 'strong' ? allocationNames : [],
        weak: [
          ...(allocationFairness === 'weak' ? allocationNames : []),
          ...(mustReturn === 'always'
            ? clients.map(({ name }) => [`${name}: returnAllEarly`, `${name}: returnAllWhenServed`])
            : []),
          ...(mustReturn === 'when served' ? ['returnAllWhenServed'] : []),
        ],
      },
      properties: [
        always('only known resources are used', clients, (...states) =>
          states.every(({ wanted, held }) => without([...wanted, ...held], resources).length === 0),
        ),
        always('a resource has at most one holder', clients, (...states) =>
          resources.every((resource) => states.filter(({ held }) => held.includes(resource)).length <= 1),
        ),
        deadlockFree('no deadlock'),
        ...clients.map((client) =>
          leadsTo(
            `${client.name} returns its resources`,
            [client],
            ({ wanted }) => wanted.length === 0,
            ({ held }) => held.length === 0,
          ),
        ),
        ...clients.flatMap((client) =>
          resources.map((resource) =>
            leadsTo(
              `${client.name} obtains ${resource}`,
              [client],
              ({ wanted }) => wanted.includes(resource),
              ({ held }) => held.includes(resource),
            ),
          ),
        ),
        ...clients.map((client) =>
          alwaysEventually(
            `${client.name} is served again and again`,
            [client],
            ({ wanted }) => wanted.length === 0,
          ),
        ),
      ],
    });
  },

  variants: {
    'weak-allocation': { parameters: { allocationFairness: 'weak' }, violates: 'c1 obtains r1' },
    'unfair-allocation': { parameters: { allocationFairness: 'none' }, violates: 'c1 obtains r1' },
    // The original calls this variant SimpleAllocator2. Two clients can each hold what the other one waits for.
    'return-when-served': { parameters: { mustReturn: 'when served' }, violates: 'c1 obtains r1' },
    'unfair-return': { parameters: { mustReturn: 'never' }, violates: 'c1 returns its resources' },
  },
});
