/**
 * Readers and writers share a resource. Their requests wait in one queue and are served in order, so nobody starves.
 *
 * This is a rewrite of Isaac DeFrain's specification ReadersWriters in https://github.com/tlaplus/Examples.
 */
import { design, protocol } from 'synod';

const { action, actor, always, alwaysEventually, choose, deadlockFree, system } = protocol();

type Access = 'read' | 'write';
const ACCESSES: readonly Access[] = ['read', 'write'];

/** Sets are sorted lists, so that equal sets are equal states. */
const add = (set: readonly string[], member: string) => [...new Set([...set, member])].sort();

export default design({
  parameters: {
    processes: 3,
    fairReadRequests: true,
    fairWriteRequests: true,
    fairAdmission: true,
    fairLeaving: true,
  },

  system: ({ processes, fairReadRequests, fairWriteRequests, fairAdmission, fairLeaving }) => {
    const names = Array.from({ length: processes }, (_, index) => `p${index + 1}`);
    const queue = actor('queue', { state: { requests: [] as { name: string; access: Access }[] } });
    const resource = actor('resource', { state: { readers: [] as string[], writers: [] as string[] } });

    const ask = (name: string, access: Access) =>
      action(`${name} asks to ${access}`, [queue], ({ requests }) => {
        if (requests.some((request) => request.name === name && request.access === access)) return;
        requests.push({ name, access });
      });

    const admit = action('admit', [queue, resource], ({ requests }, users) => {
      const [first] = requests;
      if (!first || users.writers.length > 0) return;
      if (first.access === 'write' && users.readers.length > 0) return;
      requests.shift();
      if (first.access === 'read') users.readers = add(users.readers, first.name);
      else users.writers = add(users.writers, first.name);
    });

    const leave = action('leave', [resource], (users) => {
      const name = choose([...users.readers, ...users.writers]);
      const group = users.readers.includes(name) ? users.readers : users.writers;
      group.splice(group.indexOf(name), 1);
    });

    const eachRepeatedly = (
      activity: string,
      holds: (name: string, users: typeof resource.initial) => boolean,
    ) =>
      names.map((name) =>
        alwaysEventually(`${name} ${activity} again and again`, [resource], (users) => holds(name, users)),
      );

    return system('readers and writers', {
      actors: [queue, resource],
      actions: [...ACCESSES.flatMap((access) => names.map((name) => ask(name, access))), admit, leave],
      fairness: {
        weak: [
          ...(fairReadRequests ? names.map((name) => `${name} asks to read`) : []),
          ...(fairWriteRequests ? names.map((name) => `${name} asks to write`) : []),
          ...(fairAdmission ? ['admit'] : []),
          ...(fairLeaving ? ['leave'] : []),
        ],
      },
      properties: [
        always('only known processes wait', [queue], ({ requests }) =>
          requests.every(({ name }) => names.includes(name)),
        ),
        always('only known processes have access', [resource], ({ readers, writers }) =>
          [...readers, ...writers].every((name) => names.includes(name)),
        ),
        always(
          'a writer is alone',
          [resource],
          ({ readers, writers }) => writers.length === 0 || readers.length + writers.length === 1,
        ),
        deadlockFree('no deadlock'),
        ...eachRepeatedly('reads', (name, { readers }) => readers.includes(name)),
        ...eachRepeatedly('writes', (name, { writers }) => writers.includes(name)),
        ...eachRepeatedly('stops reading', (name, { readers }) => !readers.includes(name)),
        ...eachRepeatedly('stops writing', (name, { writers }) => !writers.includes(name)),
      ],
    });
  },

  variants: {
    'unfair-read-requests': { parameters: { fairReadRequests: false }, violates: 'p1 reads again and again' },
    'unfair-write-requests': {
      parameters: { fairWriteRequests: false },
      violates: 'p1 writes again and again',
    },
    'unfair-admission': { parameters: { fairAdmission: false }, violates: 'p1 reads again and again' },
    'unfair-leaving': { parameters: { fairLeaving: false }, violates: 'p1 reads again and again' },
  },
});
