/**
 * Copies test vectors with other labels: other round numbers, values and actor names, in the same relative
 * order. The copies expose mistakes of representation, such as comparing rounds as strings. The sets of
 * labels are defined in src/conformance/paxos/setup/labels.ts.
 */
import type { PaxosConfiguration } from '../../../../spec/index.ts';
import type { Self } from '../../programs/protocol.ts';
import { type Labels, relabel } from '../setup/labels.ts';
import { createPaxosSetup } from '../setup/setup.ts';
import type { VectorLine } from './format.ts';

type VectorLineStep = VectorLine['steps'][number];

/** The limit on the ballots that a proposer's vector starts in a row to reach its first relabelled round. */
const MAX_CONSECUTIVE_BALLOTS = 20;

/** The identity of an actor and its vectors, under one set of labels. */
export interface ActorVectors {
  readonly self: Self;
  readonly lines: readonly VectorLine[];
}

/** Users commit the vectors and compare their digests, so later sets of labels add no file. */
const RELEASED_LABEL_SETS = 3;

/**
 * Returns a copy of an actor's vectors for each alternative set of labels. A proposer chooses its own rounds
 * by counting up from 1, so it gets copies only for the sets of labels whose rounds it can reach in that way.
 * With nacks it gets no copies at all.
 */
export function createRelabelledCopies(
  configuration: PaxosConfiguration,
  { self, lines }: ActorVectors,
): ActorVectors[] {
  const choosesRounds = self.role === 'proposer';
  // A proposer that has received a nack skips rounds, so it no longer counts up one by one.
  if (choosesRounds && configuration.nacks) return [];

  // The setups are built only for their labels. `targetBallots` lists the relabelled ballots, lowest first.
  return createPaxosSetup(configuration)
    .relabelledSetups(choosesRounds)
    .slice(0, RELEASED_LABEL_SETS)
    .flatMap(({ labels }) => {
      const { targetBallots: relabelledBallots } = labels as Labels;
      if (choosesRounds && (relabelledBallots[0]?.round ?? 0) > MAX_CONSECUTIVE_BALLOTS) return [];
      const copy = relabel({ self, lines }, labels as Labels);
      return [choosesRounds ? { ...copy, lines: copy.lines.map(insertSkippedBallots) } : copy];
    });
}

/**
 * Fills the gaps that relabelling leaves between the rounds in a proposer's vector. Before each step that
 * starts a ballot, it inserts one step for each round that was skipped, so that the proposer counts up to
 * that ballot. `reached`, the number of steps up to the call under test, grows accordingly.
 */
function insertSkippedBallots({ reached, steps }: VectorLine): VectorLine {
  let previousRound = 0;
  let insertedLeadingSteps = 0;
  const filledSteps = steps.flatMap((step, stepIndex): VectorLineStep[] => {
    const [message] = step.send;
    if (step.type !== 'step' || message?.type !== 'prepare') return [step];

    const { ballot } = message;
    const skippedRounds = Array.from(
      { length: ballot.round - previousRound - 1 },
      (_, index) => previousRound + 1 + index,
    );
    previousRound = ballot.round;
    if (stepIndex < reached) insertedLeadingSteps += skippedRounds.length;
    return [
      ...skippedRounds.map((round) => ({ ...step, send: [{ ...message, ballot: { ...ballot, round } }] })),
      step,
    ];
  });
  return { reached: reached + insertedLeadingSteps, steps: filledSteps };
}
