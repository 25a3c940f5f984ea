/**
 * The dining philosophers, with the solution of Chandy and Misra. Eating makes both forks dirty. A philosopher cleans
 * a dirty fork and hands it to the neighbour, but keeps a clean fork until the next meal.
 *
 * This is a rewrite of Jeff Hemphill's specification DiningPhilosophers in https://github.com/tlaplus/Examples.
 */
import { design, protocol } from 'synod';

const { action, actor, always, alwaysEventually, deadlockFree, system } = protocol();

const PHASES = ['looking', 'eating', 'thinking'] as const;

/** Returns the element at a position of a list whose ends are joined. */
const around = <T>(ring: readonly T[], index: number) => ring.at(index % ring.length) as T;

export default design({
  parameters: {
    philosophers: 5,
    /** The philosophers that may stop forever. */
    unfair: [] as string[],
    /** Whether each philosopher keeps running. Otherwise, only the table as a whole does. */
    isEachFair: true,
  },

  system: ({ philosophers: count, unfair, isEachFair }) => {
    const names = Array.from({ length: count }, (_, seat) => `p${seat + 1}`);
    const philosophers = names.map((name) =>
      actor(name, { state: { phase: 'looking' as (typeof PHASES)[number], isHungry: true } }),
    );
    // The first philosopher starts with two forks. If everybody had one, all would wait for a second fork.
    const forks = names.map((name, seat) =>
      actor(`fork${seat + 1}`, { state: { holder: seat === 1 ? 'p1' : name, isClean: false } }),
    );

    const actionsBySeat = philosophers.map((philosopher, seat) => {
      const { name } = philosopher;
      const place = [philosopher, around(forks, seat), around(forks, seat + 1)] as const;
      return [
        action(`${name} looks at the forks`, place, (self, left, right) => {
          if (self.phase !== 'looking') return;
          if (!self.isHungry) self.phase = 'thinking';
          else if ([left, right].every(({ holder, isClean }) => holder === name && isClean))
            self.phase = 'eating';

          const dirty = [left, right].find(({ holder, isClean }) => holder === name && !isClean);
          if (!dirty) return;
          dirty.holder = around(names, dirty === left ? seat - 1 : seat + 1);
          dirty.isClean = true;
        }),
        action(`${name} eats`, place, (self, left, right) => {
          if (self.phase !== 'eating') return;
          self.phase = 'looking';
          self.isHungry = false;
          left.isClean = false;
          right.isClean = false;
        }),
        action(`${name} thinks`, [philosopher], (self) => {
          if (self.phase !== 'thinking') return;
          self.phase = 'looking';
          self.isHungry = true;
        }),
      ];
    });
    const fairGroups = actionsBySeat
      .filter((_, seat) => !unfair.includes(around(names, seat)))
      .map((actions) => actions.map(({ name }) => name));

    return system('dining philosophers', {
      actors: [...philosophers, ...forks],
      actions: actionsBySeat.flat(),
      fairness: { weak: isEachFair ? fairGroups : [fairGroups.flat()] },
      properties: [
        always('philosophers hold the forks', forks, (...states) =>
          states.every(({ holder }) => names.includes(holder)),
        ),
        always('the phases are known', philosophers, (...states) =>
          states.every(({ phase }) => PHASES.includes(phase)),
        ),
        always('neighbours never eat together', philosophers, (...states) =>
          states.every(
            ({ phase }, seat) => phase !== 'eating' || around(states, seat + 1).phase !== 'eating',
          ),
        ),
        deadlockFree('no deadlock'),
        ...philosophers.map((philosopher) =>
          alwaysEventually(`${philosopher.name} does not starve`, [philosopher], ({ isHungry }) => !isHungry),
        ),
      ],
    });
  },

  variants: {
    'unfair-neighbour': { parameters: { unfair: ['p2'] }, violates: 'p1 does not starve' },
    // Nobody can eat twice unless the neighbours eat in between, so it suffices that somebody keeps running.
    'fair-table': { parameters: { isEachFair: false } },
  },
});
