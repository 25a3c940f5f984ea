/** Does a latecomer who asks one set of servers find the votes of another? */

import { sent } from '../../../../spec/model/facts.ts';
import { subsets } from '../../../../spec/quorum.ts';
import type { Bar } from '../frame.ts';
import { servers } from '../words.ts';
import { Seat } from './seat.ts';

const SIZE = 5;

export function overlap(voted: readonly string[], asked: readonly string[]) {
  const seat = new Seat(SIZE);
  const all = seat.topology.acceptors;
  seat.deliver(seat.ask('p1', all), voted);
  seat.ask('p2', asked);
  const witnesses = sent(seat, 'promise')
    .filter(({ accepted }) => accepted)
    .map(({ from }) => from);
  const bar: Bar = {
    ...seat.bar(),
    knowledge:
      witnesses.length > 0 ? `Bo finds her vote on ${servers(witnesses).toLowerCase()}` : 'Bo finds no vote',
  };
  const columns = subsets(all, asked.length);
  const pairs = subsets(all, voted.length).map((row) =>
    columns.map((column) => ({
      voted: row,
      asked: column,
      shared: row.filter((id) => column.includes(id)).length,
    })),
  );
  return {
    all,
    witnesses,
    bar,
    pairs,
    rows: seat.rows(),
    caption: reason(voted.length, asked.length, witnesses.length),
  };
}

function reason(voted: number, asked: number, shared: number): string {
  const sum = `${voted} + ${asked}`;
  if (voted + asked > SIZE) return `${sum} is more than ${SIZE}: at least one server must be in both sets.`;
  if (shared > 0) return `${sum} is not more than ${SIZE}: these sets overlap only by luck.`;
  return `No server is in both sets: ${Math.min(voted, asked)} of ${SIZE} is no majority. If that were enough, the seat could be sold twice.`;
}
