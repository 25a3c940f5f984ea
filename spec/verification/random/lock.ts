/** The lemmas of a lock with leases, whose durations and numbers have many digits. */
import type { Lock, LockCommand } from '../../leases/locks/machine.ts';
import { Choices, listLookalikes } from './choices.ts';
import { playMoves, type RandomCheck } from './run.ts';

const LEMMAS = {
  'lease-lasts':
    'A proposal ends a lease exactly if it has the number of that lease, and the whole duration has passed.',
  'only-the-holder-acts':
    'A lock is granted only while it is free, and only its holder renews or releases it. Each lease gets the next number.',
};

const MAX_MILLISECONDS = 2 ** 48;

export const lockCheck: RandomCheck<keyof typeof LEMMAS> = {
  lemmas: LEMMAS,
  goals: [
    'a lease of more than 2^32 ms outlasts all but its last millisecond',
    'a number above 2^32 is granted',
  ],
  play(run, { setup, values, moves }, { executeLockCommand }) {
    let lock: Lock = { granted: new Choices(setup).upTo(MAX_MILLISECONDS) - 1, held: null };
    run.settings.push(`${lock.granted} leases have been granted`);

    function execute(lemma: keyof typeof LEMMAS, command: LockCommand, expected: Lock): void {
      const { op: type, ...fields } = command;
      run.steps.push({ actor: 'the lock', event: { type, ...fields }, rule: null, sent: [] });
      const token = expected.granted > lock.granted ? expected.granted : null;
      run.expectEqual(lemma, 'result', executeLockCommand(lock, command), { lock: expected, token });
      lock = expected;
    }

    function request(choose: Choices): void {
      const [op, by] = [choose.pick(['acquire', 'renew'] as const), choose.pick(values)];
      const lease = {
        number: lock.granted + 1,
        lasts: choose.oneIn(2) ? choose.upTo(MAX_MILLISECONDS) : choose.count(100_000),
      };
      const isGranted = op === 'acquire' ? lock.held === null : lock.held?.by === by;
      execute(
        'only-the-holder-acts',
        { op, by, lasts: lease.lasts },
        isGranted ? { granted: lease.number, held: { by, lease } } : lock,
      );
      run.reach('a number above 2^32 is granted', isGranted && lease.number > 2 ** 32);
    }

    function release(choose: Choices): void {
      const by = choose.pick(values);
      execute(
        'only-the-holder-acts',
        { op: 'release', by },
        lock.held?.by === by ? { ...lock, held: null } : lock,
      );
    }

    function end(choose: Choices): void {
      const { number: current, lasts } = lock.held?.lease ?? { number: lock.granted + 1, lasts: 1 };
      const number = choose.oneIn(3) ? choose.pick([current + 1, ...listLookalikes(current)]) : current;
      const passed = Math.max(
        1,
        choose.pick([lasts - 1, lasts - 1, choose.upTo(lasts), lasts, choose.above(lasts)]),
      );
      const isOver = number === current && passed >= lasts;
      run.reach(
        'a lease of more than 2^32 ms outlasts all but its last millisecond',
        lasts > 2 ** 32 && number === current && passed === lasts - 1,
      );
      execute('lease-lasts', { op: 'end', number, passed }, isOver ? { ...lock, held: null } : lock);
    }

    playMoves(moves, [
      [4, request],
      [1, release],
      [4, end],
    ]);
  },
};
