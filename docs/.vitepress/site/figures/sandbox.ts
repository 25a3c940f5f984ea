/** The reader is the network. The picture is a function of the moves, so they can be undone, or replayed under other rules. */
import { showBallot } from '../../../../spec/ballot.ts';
import type { Message } from '../../../../spec/message.ts';
import { paxosRoles } from '../../../../spec/model/system.ts';
import { restart } from '../../../../spec/role.ts';
import { type Desk, PEOPLE } from '../frame.ts';
import { type Letter, lettersOf, type RuleName } from './picture.ts';
import { Seat } from './seat.ts';

/** `toggle` crashes or restarts a server; `deliver` names a message, such as `prepare 1.p1 a2`. */
export type Move = { readonly start: Desk } | { readonly toggle: string } | { readonly deliver: string };

export function sandbox(moves: readonly Move[], without: readonly RuleName[]) {
  const seat = new Seat(3, without);
  const down = new Set<string>();
  const transit = new Map<string, Letter & { key: string; tryName: string; message: Message }>();

  function take(move: Move): readonly Message[] {
    if ('start' in move) return seat.start(move.start);
    if ('toggle' in move) {
      const server = seat.acceptors.find(({ id }) => id === move.toggle);
      if (server && down.delete(server.id)) server.state = restart(paxosRoles.acceptor, server.state);
      else down.add(move.toggle);
      return [];
    }
    const letter = transit.get(move.deliver);
    if (!letter) return [];
    transit.delete(letter.key);
    if (!letter.isRequest) return seat.reply([letter.message], letter.desk);
    return down.has(letter.server) ? [] : seat.deliver([letter.message], [letter.server]);
  }

  for (const move of moves)
    for (const message of take(move))
      for (const letter of lettersOf([message])) {
        const ballot = 'ballot' in message ? showBallot(message.ballot) : '';
        const key = `${letter.type} ${ballot} ${letter.server}`;
        const round = 'ballot' in message && message.ballot.round > 1 ? ` ${message.ballot.round}` : '';
        transit.set(key, { ...letter, key, tryName: `${PEOPLE[letter.desk]}${round}`, message });
      }
  return { transit: [...transit.values()], cards: seat.cards([...down]), rows: seat.rows(), bar: seat.bar() };
}
