/**
 * Harmful edits of the full leader and replica. The solver often gives up on their claims instead of refuting them,
 * so each edit names the claim that it breaks. solver.slow.test.ts proves that claim of the unedited code.
 */
import { describe, expect, test } from 'vitest';
import { buildObligations } from '../../scripts/proof/obligations.ts';
import { decide } from '../../scripts/proof/prover.ts';
import { budget } from '../budget.ts';
import { findProof, readEdited } from './edits.ts';
import { solve } from './solver.ts';

// biome-ignore format: one edit on each line
const EDITS: Record<string, [name: string, file: string, before: string, after: string, claim: string][]> = {
  leader: [
    ['only 4096 reports are kept', 'leader', '[from]: { accepted,', '[from]: { accepted: accepted.slice(-4096),', 'the leader counts only promises whose reports it holds'],
    ['a promise may start late', 'leader', 'first > state.next', 'false', 'the leader counts only promises whose reports it holds'],
    ['the window is one slot wider', 'leader', 'next <= chosenUpTo + context.window', 'next <= chosenUpTo + context.window + 1', 'the model allows "Phase 2a"'],
    ['a quorum of any membership ends phase 1', 'leader', 'acceptorSets.every', 'acceptorSets.some', 'the leader holds the reports of a quorum of each membership that it covers'],
    ['the last report of a slot wins', 'leader', 'highest(votesInSlot)', 'votesInSlot.at(-1)', 'the highest vote of each slot is kept'],
    ['the decided prefix jumps over a gap', 'leader', 'slot === end + 1', 'slot > end', 'the decided prefix has no gap'],
    ['old proposals are resent in a new ballot', 'election', 'proposed: [],', '', 'the leader resends only what it has proposed in this ballot'],
    ['phase 1 leaves out the last membership', 'requests', 'since <= covered', 'since < covered', 'the leader holds the reports of a quorum of each membership that it covers'],
    ['a read index ignores the reports', 'reads', 'index = highestKnownSlot(state)', 'index = state.next - 1', 'the model allows "Start a read"'],
    ['an old confirmation counts', 'reads', 'latestRead.number !== event', 'latestRead.number < event', 'a pending read has its own index and confirmations'],
    ['the wrong quorums confirm a read', 'reads', 'meetsEvery(quorums.phase1, waiting.confirmed)', 'meetsEvery(quorums.phase1.slice(1), waiting.confirmed)', 'the model allows "Forward a read"'],
  ],
  replicaOf: [
    ['a large snapshot has no sessions', 'snapshots', 'last, machine, sessions, ...', 'last, machine, sessions: Object.keys(sessions).length > 1000 ? {} : sessions, ...', 'the snapshot message is justified'],
    ['a truncation keeps only 100 changes', 'snapshots', 'changesIn(state.decided).map', 'changesIn(state.decided).slice(-100).map', 'the applied slots are chosen, and their changes are kept'],
    ['a snapshot leaves the old sessions', 'snapshots', 'machine: snapshotState,\n      sessions,', 'machine: snapshotState,', 'the sessions result from the chosen commands'],
    ['votes are counted before the acceptors are known', 'replica', 'slot > applied + changesAfter', 'slot > applied + changesAfter + 1', 'only chosen values are learned'],
    ['a replica that is behind serves a read', 'reads', 'state.applied < message.index', 'state.applied + 1 < message.index', 'the reply message is justified'],
    ['a reminder overstates the decided prefix', 'catch-up', 'state, state.truncated)', 'state, state.truncated + 1)', 'the truncated message is justified'],
  ],
};

/** An edit is expensive if the solver uses up its limit before it gives up, so CI tries only these. */
const EDITS_OF_CI = [
  'the last report of a slot wins',
  'a large snapshot has no sessions',
  'a replica that is behind serves a read',
];

describe.each(Object.entries(EDITS))('a harmful edit of %s', (role, edits) => {
  test('applies to the source', () => {
    for (const [, file, before, after] of edits) {
      const path = `spec/multi-paxos/full/${file}.ts`;
      expect(readEdited([path, before, after])(path)).not.toBe(readEdited()(path));
    }
  });

  const tried = budget({ ci: edits.filter(([name]) => EDITS_OF_CI.includes(name)), night: edits });
  test.each(tried)('is not proved: %s', async (_name, file, before, after, claim) => {
    const obligations = buildObligations(
      ...findProof(role),
      readEdited([`spec/multi-paxos/full/${file}.ts`, before, after]),
    );
    let answer = 'unsat';
    for (const candidate of obligations.claims.filter((each) => each.claim === claim))
      if (answer === 'unsat') answer = await decide(obligations, candidate, solve);
    expect(answer).not.toBe('unsat');
  });
});
