/** test/fixtures/programs/port.py, an independent port with switchable mistakes. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { root, temporaryFile } from '../../cli/run.ts';

interface PortResults {
  readonly vectors: number;
  /** The first failure of the correct port. */
  readonly correct: string | null;
  /** The first failure with each mistake. */
  readonly mistakes: Record<string, string | null>;
}

export function runPortOnVectors(folder: string, mistakes: readonly string[]): PortResults {
  const runner = join(root, 'test/fixtures/programs/port_vectors.py');
  return JSON.parse(execFileSync('python3', ['-B', runner, folder, ...mistakes], { encoding: 'utf8' }));
}

/** The harmful mistakes, except `silent-on-resend`, which gets a warning. */
export const MISTAKES = Object.entries({
  acceptor: [
    'accept-saves-only-vote',
    'ballots-as-text',
    'compares-fieldwise',
    'empty-value-not-on-disk',
    'vote-overwrites-promise-on-disk',
  ],
  leader: [
    'counts-duplicates',
    'counts-old-promises',
    'decision-skips-gap',
    'drops-reports-beyond-window',
    'end-from-count',
    'last-report-wins',
    'last-truncation-wins',
    'leaves-gaps',
    'nack-only-drops-reports',
    'reads-at-known-prefix',
    'round-not-on-disk',
    'skips-slot',
    'takes-newest-log',
    'truncation-resets-next',
  ],
  learner: [
    'counts-duplicates',
    'empty-value-is-none',
    'half-is-majority',
    'majority-is-two',
    'votes-by-round',
    'votes-by-value',
  ],
  'log-acceptor': [
    'nothing-on-disk',
    'report-stops-at-gap',
    'slots-as-text',
    'truncation-goes-back',
    'truncation-not-on-disk',
  ],
  proposer: [
    'compares-with-none',
    'counts-duplicates',
    'empty-value-is-none',
    'highest-ballot-not-updated',
    'jump-not-on-disk',
    'keeps-old-promises',
    'majority-is-two',
    'majority-rounds-up',
    'most-reported-value',
    'nack-counts-as-promise',
    'reports-as-text',
    'reports-by-round-only',
    'round-not-on-disk',
  ],
  replica: [
    'applies-one-slot',
    'counts-duplicates',
    'half-is-majority',
    'read-is-a-write',
    'retry-is-applied',
    'sessions-not-on-disk',
    'stops-at-no-op',
    'votes-by-slot',
    'votes-by-value',
  ],
}).flatMap(([role, names]) => names.map((name) => `${role}/${name}`));
export const HARMLESS = [
  'leader/begins-with-no-op',
  'log-acceptor/keeps-last-slots',
  'log-acceptor/votes-only-if-promised',
  'leader/half-is-majority',
  'proposer/half-is-majority',
  'replica/installs-old-snapshot',
];

export const commandOf = (mistake: string) =>
  `MISTAKE=${mistake} python3 -S '${join(root, 'test/fixtures/programs/port.py')}'`;
/** Returns the command of a port that adds some fields to its response to `hello`. */
export const announcing = (fields: object, command: string) => `HELLO='${JSON.stringify(fields)}' ${command}`;

export function editPort(from: string, to: string): string {
  const source = readFileSync(join(root, 'test/fixtures/programs/port.py'), 'utf8');
  expect(source).toContain(from);
  return `python3 -S '${temporaryFile('port.py', source.replace(from, to))}'`;
}

export const systemOf = (role: string) =>
  ['log-acceptor', 'leader', 'replica'].includes(role) ? 'multi-paxos' : 'paxos';
