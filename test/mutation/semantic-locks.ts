/**
 * Edits of the locks that a good engineer might make on purpose. Each edit has its motive (`wanted`), the
 * replacements in the source text (`changes`), and either the lemma that it violates or the reason why it
 * does no harm. The list is model-labelled.
 */
import type { RuleEdit } from './semantic-edit.ts';

export const lockEdits: readonly RuleEdit[] = [
  {
    name: 'extra-tick-for-long-leases',
    wanted: 'a client that wastes less of its lease',
    file: 'spec/leases/locks/roles.ts',
    changes: [
      [
        'Math.floor((lasts * RATES.slow) / RATES.fast)',
        'Math.floor((lasts * RATES.slow) / RATES.fast) + (lasts > 10 ? 1 : 0)',
      ],
    ],
    outcome: { breaks: 'belief-is-within-lease' },
  },
  {
    name: 'margin-capped',
    wanted: 'a bounded safety margin for long leases',
    file: 'spec/leases/locks/roles.ts',
    changes: [
      [
        'Math.floor((lasts * RATES.slow) / RATES.fast)',
        'Math.max(lasts - 10, Math.floor((lasts * RATES.slow) / RATES.fast))',
      ],
    ],
    outcome: { breaks: 'belief-is-within-lease' },
  },
  {
    name: 'renewal-counted-from-reply',
    wanted: 'a full lease after each renewal, since the client held the lock all along',
    file: 'spec/leases/locks/roles.ts',
    changes: [
      ['answered(state, token) {', 'answered(state, token, now) {'],
      ['since: state.asked,', "since: state.phase === 'renews' ? now : state.asked,"],
    ],
    outcome: { breaks: 'belief-is-within-lease' },
  },
  {
    name: 'renewal-assumed-to-succeed',
    wanted: 'no gap in holding the lock while a renewal is in flight',
    file: 'spec/leases/locks/actors.ts',
    changes: [
      [
        'asked: event.now, requests',
        'since: state.since === null ? null : event.now, asked: event.now, requests',
      ],
    ],
    outcome: { breaks: 'belief-is-within-lease' },
  },
  {
    name: 'any-reply-accepted',
    wanted: 'no bookkeeping of request names',
    file: 'spec/leases/locks/actors.ts',
    changes: [['reply.name === awaitedName', 'reply.name <= awaitedName']],
    outcome: { breaks: 'belief-is-within-lease' },
  },
  {
    name: 'two-values-alternate',
    wanted: 'values of a bounded size',
    file: 'spec/leases/locks/roles.ts',
    changes: [['{request}`', '{request % 2}`']],
    outcome: { breaks: 'value-is-fresh' },
  },
  {
    name: 'release-matches-client',
    wanted: 'a client that can release a lock from before its restart',
    file: 'spec/leases/locks/machine.ts',
    changes: [['held?.by === command.by ?', "held?.by.split('.')[0] === command.by.split('.')[0] ?"]],
    outcome: { breaks: 'lease-expires' },
  },
  {
    name: 'renewal-takes-free-lock',
    wanted: 'no failed renewal when nobody else wants the lock',
    file: 'spec/leases/locks/machine.ts',
    changes: [[': held?.by !== by)', ': held !== null && held.by !== by)']],
    outcome: { breaks: 'lease-is-exclusive' },
  },
  {
    name: 'renewal-keeps-token',
    wanted: 'one token for each holder, so that a resource sees no change on renewal',
    file: 'spec/leases/locks/machine.ts',
    changes: [['const number = granted + 1;', 'const number = held ? granted : granted + 1;']],
    outcome: { breaks: 'token-counts-leases' },
  },
  {
    name: 'timer-rounded-down',
    wanted: 'timers that share a coarse clock',
    file: 'spec/leases/locks/roles.ts',
    changes: [['state.since : now;', 'state.since : now - (now % 4);']],
    outcome: { breaks: 'end-is-timely' },
  },
  {
    name: 'ends-share-one-name',
    wanted: 'a constant name for the proposals of a node',
    file: 'spec/leases/locks/actors.ts',
    changes: [['{number}`, { op', '{name}`, { op']],
    outcome: { breaks: 'end-name-is-fresh' },
  },
  {
    name: 'long-leases-rounded-down',
    wanted: 'coarse timers for long leases',
    file: 'spec/leases/locks/machine.ts',
    changes: [
      ['lease: { number, lasts }', 'lease: { number, lasts: lasts < 10 ? lasts : lasts - (lasts % 3) }'],
    ],
    outcome: { breaks: 'lease-expires' },
  },
  {
    name: 'eight-values-rotate',
    wanted: 'values of one digit',
    file: 'spec/leases/locks/roles.ts',
    changes: [['{request}`', '{request % 8}`']],
    outcome: { breaks: 'value-is-fresh' },
  },
  {
    name: 'reply-matched-by-prefix',
    wanted: 'request names that may have a suffix',
    file: 'spec/leases/locks/actors.ts',
    changes: [['reply.name === awaitedName', 'awaitedName.startsWith(reply.name)']],
    outcome: { breaks: 'belief-is-within-lease' },
  },
  {
    name: 'larger-margin',
    wanted: 'more room for clocks that drift',
    file: 'spec/leases/locks/roles.ts',
    changes: [['Math.floor((lasts * RATES.slow) / RATES.fast)', 'Math.floor(lasts / 2)']],
    outcome: {
      harmless: 'A client that stops relying on the lock earlier cannot overlap with the next holder.',
    },
  },
];
