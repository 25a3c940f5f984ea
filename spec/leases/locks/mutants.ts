/**
 * Common bugs in locks that expire. Each bug lets two clients hold the lock, or gives two leases the same
 * token.
 */
import type { z } from 'zod';
import type { MutantOf } from '../../shared/mutant.ts';
import { execute } from './machine.ts';
import { createApplyRule, type LockRules, lockRules } from './roles.ts';
import type { LocksConfiguration } from './system.ts';

/** A variant of the locks with one deliberate mistake in its rules. */
export interface LockMutant extends MutantOf<z.input<typeof LocksConfiguration>> {
  readonly rules: LockRules;
}

/** Returns the correct rules with a different state machine. */
const withMachine = (machine: typeof execute): LockRules => ({
  ...lockRules,
  apply: createApplyRule(machine),
});

/** The variants of the locks that have one deliberate mistake each. */
export const lockMutants: readonly LockMutant[] = [
  {
    name: 'holds-until-the-end',
    breaks: 'A client believes that it holds the lock for the whole duration of the lease.',
    who: "Clients that ignore that the server's clock may run faster than their own.",
    rules: { ...lockRules, holdFor: (lasts) => lasts },
    smallest: {},
  },
  {
    name: 'counts-from-the-reply',
    breaks: 'A client counts the duration of its lease from the reply instead of the request.',
    who: 'Clients that start a timer when the lock is acquired, although the reply may have been delayed.',
    rules: {
      ...lockRules,
      answered: (state, token, now) => ({ ...lockRules.answered(state, token, now), since: token && now }),
    },
    smallest: {},
  },
  {
    name: 'ends-any-lease',
    breaks: 'A proposal to end a lease ends the current lease, even if it was meant for an earlier lease.',
    who: 'Implementations in which a timer deletes a key by name.',
    rules: withMachine((lock, command) =>
      command.op === 'end' ? { lock: { ...lock, held: null }, token: null } : execute(lock, command),
    ),
    smallest: { attempts: [2, 1], time: 1 },
  },
  {
    name: 'releases-any-lock',
    breaks: 'A client releases the lock without checking that the lock still has its value.',
    who: 'Clients that release a lock with DEL, although their lease may have ended and another client may hold the lock.',
    rules: withMachine((lock, command) =>
      command.op === 'release' ? { lock: { ...lock, held: null }, token: null } : execute(lock, command),
    ),
    smallest: { attempts: [2, 1], time: 1 },
  },
  {
    name: 'reuses-its-value',
    breaks: 'A client writes the same value into the lock each time.',
    who: 'Clients that use a host name or a process name as the value: a delayed release then ends a later lease.',
    rules: { ...lockRules, valueFor: (client) => client },
    smallest: { attempts: [2, 1], time: 1 },
  },
  {
    name: 'keeps-the-timer',
    breaks: 'A node keeps the timer of the old lease when the lease is renewed.',
    who: 'Implementations that start one timer for each lock instead of one for each lease.',
    rules: {
      ...lockRules,
      apply(state, entry, now) {
        const effect = lockRules.apply(state, entry, now);
        const isRenewed = entry.command.op === 'renew' && state.since !== null;
        return isRenewed ? { ...effect, state: { ...effect.state, since: state.since } } : effect;
      },
    },
    smallest: { attempts: [2, 1], time: 1 },
  },
  {
    name: 'forgets-the-last-token',
    breaks: 'A node forgets the number of the last lease when that lease ends.',
    who: 'Implementations that keep the fencing token in the key that expires.',
    rules: withMachine((lock, command) => {
      const outcome = execute(lock, command);
      return outcome.lock.held ? outcome : { ...outcome, lock: { granted: 0, held: null } };
    }),
    smallest: {},
  },
];
