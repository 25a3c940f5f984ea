/**
 * Random walks of one server through environments that are too large to search: long logs, many terms, and all
 * extensions at once. The walks are a sample, not a proof. Their seed is fixed, so their result is reproducible.
 */
import type { ActorId } from '../../../ballot.ts';
import { numberedNames } from '../../../model/configuration.ts';
import { server } from '../../../raft/server.ts';
import type { ServerRole } from '../../../raft/states.ts';
import { findViolation, type LemmaCheckResult, takeStep } from '../open-actor.ts';
import { type Chooser, type Domain, type EventSource, eventSources, range } from './environment.ts';
import type { OpenServerState, ServerStep } from './history.ts';
import { clusterOf, openServer, progressOf } from './open-server.ts';

export const WALK_BOUNDS = { walks: 200, steps: 800, servers: 9, terms: 12, entries: 12, queries: 9 };

/** Returns a random integer from 0 to `count - 1`. */
type Random = (count: number) => number;

/** Creates Marsaglia's 32-bit xorshift generator, with a fixed seed. */
function createRandom(): Random {
  let bits = 2463534242;
  return (count) => {
    bits ^= bits << 13;
    bits ^= bits >>> 17;
    bits ^= bits << 5;
    return Math.floor(((bits >>> 0) / 2 ** 32) * count);
  };
}

/** Creates a chooser that keeps one random option of each choice. */
function createChooser(random: Random): Chooser {
  return {
    choose: (options) => options.slice(random(options.length)).slice(0, 1),
    // Most messages belong to the current term. Otherwise no leader would last long enough to commit.
    chooseTerm(currentTerm, maxTerm) {
      const offset = random(6) === 0 ? ([-3, -2, -1, -1, 1, 1, 1, 2][random(8)] as number) : 0;
      const term = currentTerm + offset;
      return term >= 1 && term <= maxTerm ? [term] : [];
    },
  };
}

/** Draws lists of at least two members, where neighboring lists differ by at most one server. */
function drawMemberships(random: Random, servers: readonly ActorId[]): ActorId[][] {
  const memberships: ActorId[][] = [];
  let members = [...servers];
  for (let remaining = 4 + random(servers.length); remaining > 0; remaining--) {
    const toggled = servers[random(servers.length)];
    const next = servers.filter((id) => members.includes(id) !== (id === toggled));
    if (next.length >= 2) members = next;
    memberships.unshift(members);
  }
  return memberships;
}

function drawDomain(random: Random): Domain {
  const { terms, entries, queries } = WALK_BOUNDS;
  const servers = 2 + random(WALK_BOUNDS.servers - 1);
  const domain = { servers, terms, entries, queries, snapshots: true, preVote: random(3) === 0 };
  return random(2) === 0
    ? domain
    : { ...domain, memberships: drawMemberships(random, numberedNames('s', servers)) };
}

/** Repeats each source 1, 2 or 4 times at random, so that each walk favors different kinds of events. */
function drawMixture(random: Random, sources: readonly EventSource[]): EventSource[] {
  return sources.flatMap((source) => range(1, 2 ** random(3)).map(() => source));
}

/**
 * A walk checks every setback (see `isSetback`), but continues from only one in this many. Otherwise few
 * elections would be won.
 */
const SETBACK_ODDS = 25;

/** Whether a step ends a round of pre-votes, an election or a leadership without success. */
function isSetback({ event, before, after }: ServerStep): boolean {
  // The stages on the way to leadership: 0 follower, 1 asking for pre-votes, 2 candidate, 3 leader.
  const stage = ({ state, history }: OpenServerState) =>
    state.role === 'leader' ? 3 : history.voters ? 2 : history.preVoters ? 1 : 0;
  return stage(after) < stage(before) || (event.type === 'time-out' && stage(before) > 0);
}

/**
 * Runs the random walks, and stops at the first step that violates a lemma. In the result, `states` is the
 * sum over all completed walks of the distinct states that each walk visited.
 */
export function walkServers(
  role: ServerRole = server,
  observe?: (step: ServerStep) => void,
): LemmaCheckResult {
  const random = createRandom();
  let states = 0;
  for (let walk = 0; walk < WALK_BOUNDS.walks; walk++) {
    const domain = drawDomain(random);
    const cluster = clusterOf(domain, `s${1 + random(domain.servers)}`);
    const actor = openServer(role, domain, cluster);
    const mixture = drawMixture(random, eventSources(cluster, domain, createChooser(random)));
    const visited = new Set<string>();
    let current = actor.initial;
    for (let attempt = 0; attempt < WALK_BOUNDS.steps; attempt++) {
      const [event] = (mixture[random(mixture.length)] as EventSource)(progressOf(current));
      if (!event) continue;
      const step = takeStep(actor, current, event);
      observe?.(step);
      const broken = findViolation(actor, step);
      if (broken) return { states, broken };
      if (isSetback(step) && random(SETBACK_ODDS) > 0) continue;
      current = step.after;
      if (step.rule !== null) visited.add(actor.key(current));
    }
    states += visited.size;
  }
  return { states };
}
