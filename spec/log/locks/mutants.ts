/** Common bugs in locks that expire. Each lets two clients hold the lock, or gives two leases the same token. */
import type { z } from 'zod';
import type { MutantOf } from '../../mutant.ts';
import { execute } from './machine.ts';
import { applyBy, type LockRules, lockRules } from './roles.ts';
import type { LocksConfiguration } from './system.ts';

export interface LockMutant extends MutantOf<z.input<typeof LocksConfiguration>> {
  readonly rules: LockRules;
}

const withMachine = (machine: typeof execute): LockRules => ({ ...lockRules, apply: applyBy(machine) });

export const lockMutants: readonly LockMutant[] = [
  {
    name: 'holds-until-the-end',
    breaks: 'A client believes that it holds the lock for the whole duration of the lease.',
    who: 'Whoever forgets that the clock of the server may be faster than that of the client.',
    rules: { ...lockRules, holdFor: (lasts) => lasts },
    smallest: {},
  },
  {
    name: 'counts-from-the-reply',
    breaks: 'A client counts the duration of its lease from the reply.',
    who: 'Whoever starts a timer when the lock is acquired: the reply may have been delayed.',
    rules: {
      ...lockRules,
      answered: (state, token, now) => ({ ...lockRules.answered(state, token, now), since: token && now }),
    },
    smallest: {},
  },
  {
    name: 'ends-any-lease',
    breaks: 'The proposal to end a lease ends whatever lease the lock has.',
    who: 'Whoever lets a timer delete a key by its name.',
    rules: withMachine((lock, command) =>
      command.op === 'end' ? { lock: { ...lock, held: null }, token: null } : execute(lock, command),
    ),
    smallest: { attempts: [2, 1], time: 1 },
  },
  {
    name: 'releases-any-lock',
    breaks: 'A client releases the lock without a comparison with its own value.',
    who: 'Whoever releases a lock by DEL: the lease may have ended, and another client holds the lock.',
    rules: withMachine((lock, command) =>
      command.op === 'release' ? { lock: { ...lock, held: null }, token: null } : execute(lock, command),
    ),
    smallest: { attempts: [2, 1], time: 1 },
  },
  {
    name: 'reuses-its-value',
    breaks: 'A client writes the same value into the lock each time.',
    who: 'Whoever uses the name of a host or a process as the value: a late release then ends a later lease.',
    rules: { ...lockRules, valueFor: (client) => client },
    smallest: { attempts: [2, 1], time: 1 },
  },
  {
    name: 'keeps-the-timer',
    breaks: 'A node keeps the timer of the old lease when the lease is renewed.',
    who: 'Whoever starts one timer for each lock, and not one for each lease.',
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
    breaks: 'The number of the last lease is forgotten with the lease.',
    who: 'Whoever keeps the fencing token in the key that expires.',
    rules: withMachine((lock, command) => {
      const outcome = execute(lock, command);
      return outcome.lock.held ? outcome : { ...outcome, lock: { granted: 0, held: null } };
    }),
    smallest: {},
  },
];
