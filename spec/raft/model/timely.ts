/**
 * Election time-outs, and the liveness property that holds when they are timely.
 *
 * "Raft will be able to elect and maintain a steady leader as long as the system satisfies the following
 * timing requirement: broadcastTime << electionTimeout << MTBF" (section 5.6). The model has no clocks, so it
 * expresses this requirement as two assumptions: no server times out while there is a leader or a candidate
 * that can still win, and no enabled step is postponed forever.
 */
import type { JointStep } from '../../../model-check/index.ts';
import type { ActorId } from '../../ballot.ts';
import { sent } from '../../model/facts.ts';
import { isUpToDate } from '../election.ts';
import { lastOf } from '../log.ts';
import type { RaftMessage } from '../message.ts';
import type { ServerEvent, ServerState } from '../states.ts';
import type { RaftTopology } from './configuration.ts';
import type { RaftFacts, RaftProperty } from './properties.ts';

/**
 * Creates the step in which a server times out, up to its limit on elections. With the timely election, the
 * step reads the states of all servers to decide whether the server must wait.
 */
export function createTimeOutStep(
  { servers, campaigns, isTimely, extensions }: RaftTopology,
  id: ActorId,
): JointStep<ServerState, RaftMessage, ServerEvent> {
  const request = extensions.includes('preVote') ? 'request-pre-vote' : 'request-vote';
  return {
    name: `time-out of ${id}`,
    actor: id,
    of: isTimely ? servers : [id],
    when: (self) => self.state.role !== 'leader' && sent(self, request).length < (campaigns[id] as number),
    view: ({ state }) => (isTimely ? state : null),
    events: ({ state }, views) =>
      isTimely && mustWait(state, views as ServerState[]) ? [] : [{ type: 'time-out' }],
  };
}

/**
 * Whether a server must not time out yet: some server is in a later term, which this server has yet to learn,
 * or this server's term has a leader or a candidate that can still win.
 */
function mustWait({ term }: ServerState, serverStates: readonly ServerState[]): boolean {
  return serverStates.some(
    (state) =>
      state.term > term || (state.term === term && (state.role === 'leader' || canWin(state, serverStates))),
  );
}

/** Whether a server is a candidate for which a majority has voted or may still vote. */
function canWin(candidate: ServerState, serverStates: readonly ServerState[]): boolean {
  if (candidate.role !== 'candidate') return false;
  const { term, vote, log } = candidate;
  const voters = serverStates.filter((state) =>
    state.term === term && state.vote !== null
      ? state.vote === vote
      : state.term <= term && isUpToDate(lastOf(log), state.log),
  );
  return 2 * voters.length > serverStates.length;
}

/** Returns the liveness property that an entry is committed in every fair run. */
export function eventuallyCommitted(
  { servers, campaigns, crashes, entries, isTimely }: RaftTopology,
  { committed }: RaftFacts,
): RaftProperty {
  const hasTooFewCampaigns = servers.some((id) => (campaigns[id] as number) <= crashes);
  return {
    name: 'eventually-committed',
    kind: 'requirement',
    notApplicable:
      (!isTimely && 'needs the timely election') ||
      (entries <= crashes && 'needs more entries than crashes: each crash may leave an uncommitted entry') ||
      (hasTooFewCampaigns && 'needs more elections of each server than there are crashes') ||
      undefined,
    statement: 'In every fair run a leader is elected, and commits an entry.',
    eventually: {
      facts: [committed],
      holds: (views) => (views as unknown[][]).flat().length > 0,
      isDue: () => true,
    },
  };
}
