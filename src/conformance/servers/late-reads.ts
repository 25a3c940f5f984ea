/**
 * Gives reads to the servers that lack the latest decision, since only their answers can be stale. Each such server
 * then hears from some of the others, and gets old replies, which a correct server does not take for a confirmation.
 */
import type { Envelope, RandomStream, Send, SteeredRun } from '../../../model-check/internal.ts';
import type { AnyServerEvent } from './live-server.ts';
import type { SwarmGuide } from './swarm.ts';
import { kindOf } from './swarm-network.ts';

const CHANCES = {
  /** A server that knows that it does not lead usually ignores a read, or forwards it. */
  followerReads: 0.3,
  /** The request may wait for a timer, such as that of the next heartbeat. */
  firesTimers: 0.3,
  reachesOther: 0.3,
};
const MAX_HOPS = 4;
const MAX_OLD_KINDS = 3;
const MAX_OLD_REPLIES_PER_KIND = 8;

export async function takeLateReads<S, M extends Envelope, E extends AnyServerEvent>(
  run: SteeredRun<S, M, E>,
  random: RandomStream,
  guide: SwarmGuide<S>,
): Promise<void> {
  const servers = run.actors.map(({ name }) => name);
  const countOf = (server: string) => guide.countDecisions(run.stateOf(server));
  const mostDecisions = Math.max(...servers.map(countOf));
  const takeAll = async (server: string, type: string) => {
    for (const event of run.listOwnEvents(server)) if (event.type === type) await run.take(server, event);
  };
  for (const server of random.shuffle(servers)) {
    if (countOf(server) >= mostDecisions) continue;
    if (guide.leads(run.stateOf(server)) === false && !random.nextChance(CHANCES.followerReads)) continue;
    const oldReplies = run.sends.filter(
      ({ to, sentBy }) => to === server && sentBy.send?.message.from === server,
    );
    const group = servers.filter((other) => other === server || random.nextChance(CHANCES.reachesOther));
    const firstSend = run.sends.length;
    await takeAll(server, 'read');
    if (random.nextChance(CHANCES.firesTimers)) await takeAll(server, 'timer');
    await exchange(run, group, firstSend);

    const kinds = random.shuffle([...Map.groupBy(oldReplies, ({ message }) => kindOf(message)).values()]);
    for (const replies of kinds.slice(0, MAX_OLD_KINDS))
      for (const reply of drawReplies(replies, random)) await run.deliver(reply);
  }
}

/** The last replies of a kind may be refusals, which would depose the server, so the list ends at a random place. */
function drawReplies<M, E>(replies: readonly Send<M, E>[], random: RandomStream): Send<M, E>[] {
  const end = replies.length - Math.floor(replies.length * random.nextFraction() ** 2);
  return replies.slice(0, end).slice(-MAX_OLD_REPLIES_PER_KIND);
}

async function exchange<S, M extends Envelope, E>(
  run: SteeredRun<S, M, E>,
  group: readonly string[],
  firstSend: number,
): Promise<void> {
  for (let hop = 0, start = firstSend; hop < MAX_HOPS; hop++) {
    const sends = run.sends.slice(start);
    start = run.sends.length;
    for (const send of sends) if (group.includes(send.to)) await run.deliver(send);
  }
}
