/**
 * Generates the test vectors of `synod vectors raft` (see docs/vectors.md).
 *
 * There is one vector for each distinct call that Synod's own server gets within the bounds of a
 * configuration. A vector consists of a shortest path to the state before the call, the call with its
 * expected response, and any probes: further calls that test what the reported state does not show.
 *
 * Messages are written in the *standard* form, with the fields of Figure 2 of the Raft paper (see
 * messages.ts). Only *prescribed* messages are expected: vote requests, granted votes, and *confirmations*,
 * which are successful responses to appends.
 */
import { canonical } from '../../../model-check/internal.ts';
import { lastOf } from '../../../spec/raft/log.ts';
import type { RaftConfiguration } from '../../../spec/raft/model/configuration.ts';
import { type RaftSystem, raft } from '../../../spec/raft/model/system.ts';
import type { ServerEvent, ServerState } from '../../../spec/raft/states.ts';
import { collectReachableCalls, findShortestPaths, type ReachableCall } from '../programs/reachable-calls.ts';
import { isPrescribedMessage, parseStandardMessages } from './messages.ts';
import { type RaftVector, toVectorStep } from './vector-format.ts';

type ServerInput = ServerEvent | 'restart';

/** Returns the vectors of each server, by the server's name. */
export async function generateRaftVectors(
  configuration: RaftConfiguration,
): Promise<Map<string, RaftVector[]>> {
  const system = raft(configuration);
  const servers = system.actors.map(({ name }) => name);
  const callsByServer = await collectReachableCalls(system);
  return new Map(
    system.actors.map((actor) => [
      actor.name,
      generateServerVectors(actor, servers, callsByServer.get(actor.name) ?? []),
    ]),
  );
}

function generateServerVectors(
  actor: RaftSystem['actors'][number],
  servers: readonly string[],
  calls: readonly ReachableCall<ServerState, ServerInput>[],
): RaftVector[] {
  const { name: id, initial } = actor;
  const respond = (state: ServerState, input: ServerInput) =>
    input === 'restart'
      ? { state: actor.restart?.(state) ?? state, send: [] }
      : actor.transition(state, input);
  const pathsByState = findShortestPaths(initial, respond, calls);

  return calls.map(({ state: stateBefore, input }) => {
    const { state, send } = respond(stateBefore, input);
    const { role, term, log, commit } = state;
    const voteProbeSteps = createVoteProbes(id, servers, state).map((probe) => ({
      ...toStandardStep(probe),
      send: parseStandardMessages(respond(state, probe).send).filter(isPrescribedMessage),
    }));
    return {
      self: { role: 'server', id, servers },
      steps: [
        ...(pathsByState.get(canonical(stateBefore)) as readonly ServerInput[]).map(toStandardStep),
        {
          ...toStandardStep(input),
          state: { role, term, log, commit },
          send: parseStandardMessages(send).filter(isPrescribedMessage),
        },
        ...voteProbeSteps,
        ...createStaleConfirmations(id, servers, state).map((probe) => ({
          ...toStandardStep(probe),
          state: { commit },
        })),
      ],
    };
  });
}

/**
 * Returns a vote request from another candidate in the current term, if the server has already voted. Servers
 * do not report their vote, so only the response to such a request shows whether a server still remembers it.
 */
function createVoteProbes(
  id: string,
  servers: readonly string[],
  { term, vote, log }: ServerState,
): ServerInput[] {
  const from = servers.find((server) => server !== id && server !== vote);
  if (vote === null || from === undefined) return [];
  // The candidate's log ends like the server's own (`lastOf`), so only the earlier vote is a reason to
  // refuse.
  return [{ type: 'receive', message: { type: 'request-vote', from, to: [id], term, ...lastOf(log) } }];
}

/**
 * Returns a confirmation of the whole log from every other server, but in the previous term, if the server is
 * a leader with uncommitted entries and is past term 1. The leader must not commit anything in response.
 * These messages are made up, because a run in which counting them does harm needs five servers and three
 * terms.
 */
function createStaleConfirmations(
  id: string,
  servers: readonly string[],
  { role, term, log, commit }: ServerState,
): ServerInput[] {
  if (role !== 'leader' || term === 1 || commit === log.length) return [];
  const confirmation = {
    type: 'appended' as const,
    to: [id],
    term: term - 1,
    success: true,
    index: log.length,
  };
  return servers
    .filter((from) => from !== id)
    .map((from) => ({ type: 'receive', message: { ...confirmation, from } }));
}

/**
 * Converts an input to a step of a vector, with its message in the standard form. The conversion adds the
 * field `granted`, which the votes of Synod's own server do not have.
 */
function toStandardStep(input: ServerInput) {
  if (input === 'restart' || input.type !== 'receive') return toVectorStep(input);
  const event = { ...input, message: parseStandardMessages([input.message])[0] };
  return toVectorStep(event);
}
