/**
 * An *outage* is a run of servers without random faults. One server is down while the log grows. That server then
 * takes the place of another, and must catch up. At last, all servers restart.
 */
import { Choices } from '../../../../spec/verification/random/choices.ts';
import { listSurvivors } from './cluster.ts';
import { execute, type Played, type RunOptions, settleWithoutChoices } from './numbered-run.ts';
import type { Players } from './players.ts';
import { recover } from './recovery.ts';

export interface Outage {
  /** The indexes of the server that leads, of the one that is down first, and of the one that is down afterwards. */
  readonly order: readonly [leader: number, behind: number, other: number];
  readonly window: number;
  /** The first server returns when the log has at least this length. */
  readonly slots: number;
  /** Whether the server that was down first also leads once. */
  readonly changesLeader?: true;
}

/** Each replica must catch up from each of its peers. */
export const SHORT_OUTAGES: readonly Outage[] = [
  { order: [0, 2, 1], window: 1, slots: 1 },
  { order: [1, 2, 0], window: 1, slots: 1 },
  { order: [2, 0, 1], window: 2, slots: 1 },
  { order: [0, 1, 2], window: 2, slots: 1 },
  { order: [1, 0, 2], window: 1, slots: 1 },
  { order: [2, 1, 0], window: 3, slots: 1 },
];

/** The log is longer than the usual limits of a message or a buffer, and its slots do not fit into a byte. */
export const LONG_OUTAGE: Outage = { order: [0, 2, 1], window: 4, slots: 300, changesLeader: true };

export async function playOutage(
  players: Players,
  options: RunOptions,
  { order: [leader, behind, other], window, slots, changesLeader }: Outage,
): Promise<Played> {
  const settings = settleWithoutChoices(options, { window });
  const { cluster } = settings;
  const successor = changesLeader && behind < cluster.proposers.length ? behind : leader;
  // A new leader proposes the whole log again, which would spare a program's replica the need to catch up.
  const mustCatchUp = cluster.learners.some((id) => settings.programs.has(id));
  const { run, violation } = await execute(players, settings, async (run) => {
    const serve = (leading: number, down: number) =>
      recover(run, listSurvivors(new Choices([]), cluster, leading, down));
    for (let left = slots; left > 0 && run.ledger.chosenUpTo < slots; left--) await serve(leader, behind);
    await serve(mustCatchUp ? leader : successor, other);
    for (const { id } of cluster.selves) run.actors.get(id)?.crash();
    await serve(mustCatchUp ? successor : leader, other);
  });
  const counts = violation && (violation.finding || run.isSelected(violation.breach.property));
  return counts ? { run, violation } : { run };
}
