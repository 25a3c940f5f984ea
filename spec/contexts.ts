/**
 * The schemas of the roles' contexts. `transition` refuses only a context that is unsafe, and `fire` trusts its context.
 * The schemas also find a missing or misspelt setting, so a program parses each context once, when it starts.
 */
import { z } from 'zod';
import { ActorId } from './ballot.ts';
import { QuorumSystem, quorumProblem } from './quorum.ts';

/** A list of actors, each of which appears once. */
export const ActorIds = z
  .array(ActorId)
  .refine((ids) => new Set(ids).size === ids.length, { error: 'expected each member once' });

/** An actor that has no list of the acceptors cannot tell that a member of a quorum is unknown. */
function checkQuorums(
  { quorums, acceptors }: { readonly quorums: QuorumSystem; readonly acceptors?: readonly ActorId[] },
  refinement: z.RefinementCtx,
): void {
  const members = acceptors ?? [...new Set([...quorums.phase1, ...quorums.phase2].flat())];
  const problem = quorumProblem(quorums, members, /* mayBeDisjoint */ false, { suggestFlag: false });
  if (problem) refinement.addIssue({ code: 'custom', ...problem, path: ['quorums', ...problem.path] });
}

/** Validates the settings of `acceptor`. */
export const AcceptorContextSchema = z.strictObject({ id: ActorId, tells: ActorIds, nacks: z.boolean() });

/** Validates the settings of `proposer`. */
export const ProposerContextSchema = z
  .strictObject({ id: ActorId, acceptors: ActorIds.min(1), quorums: QuorumSystem })
  .superRefine(checkQuorums);

/** Validates the settings of `learner`. */
export const LearnerContextSchema = z
  .strictObject({ id: ActorId, quorums: QuorumSystem, announcesTo: ActorIds })
  // Only the quorums are passed, because a full replica extends this schema, and gives `acceptors` another meaning.
  .superRefine(({ quorums }, refinement) => checkQuorums({ quorums }, refinement));
