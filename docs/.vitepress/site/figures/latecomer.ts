/** The reader is the third proposer. Ann's try got two votes of five, and Bo's the other three. */
import { sent } from '../../../../spec/model/facts.ts';
import { type Bar, PEOPLE } from '../frame.ts';
import { servers } from '../words.ts';
import type { VoteRow } from './picture.ts';
import { Seat } from './seat.ts';

const NEAR_BO = ['a3', 'a4', 'a5'];

/** @param isOtherPast Bo's call for votes reached only the servers asked, so the replies are the same */
export function latecomer(asked: readonly string[], choice?: string, isOtherPast = false) {
  const seat = new Seat(5);
  const unseen = NEAR_BO.filter((id) => !asked.includes(id));
  seat.deliver(seat.ask('p1', ['a1', 'a2', 'a3']), ['a1', 'a2']);
  seat.deliver(
    seat.ask('p2', NEAR_BO),
    NEAR_BO.filter((id) => !isOtherPast || asked.includes(id)),
  );
  const wasSold = seat.owners().length > 0;
  const [accept] = seat.ask('p3', asked).filter((message) => message.type === 'accept');
  // Acceptors cannot tell that the reader has replaced the value.
  if (accept && choice) seat.deliver([{ ...accept, value: choice }], asked);
  const rows = seat.rows().map((row, at) => ({ ...row, label: `Try ${at + 1}` }));
  const reports = sent(seat, 'promise').flatMap(({ accepted }) => accepted?.value ?? []);
  const picture = {
    cards: seat.topology.acceptors.map((id) =>
      asked.includes(id) ? { id, note: 'asked', hue: 'of-p3' } : { id, note: 'ask', hue: 'of-none' },
    ),
    /** What the shipped proposer proposes; undefined without a quorum. */
    safe: accept?.value,
    unseen,
    options: Object.values(PEOPLE).map((name) => ({
      name,
      text: choice
        ? reasons(unseen)[name]
        : `Reported by ${reports.filter((value) => value === name).length} of ${asked.length}.`,
    })),
  };
  if (!accept || !choice) {
    const bar: Bar =
      unseen.length > 0
        ? { tone: 'open', fact: 'Somebody may have the seat', knowledge: 'You cannot tell' }
        : { ...seat.bar(), knowledge: 'You see his three votes' };
    const caption = accept
      ? 'A majority has replied. Whom do you propose?'
      : `Ask ${3 - asked.length} more: a majority is three of five.`;
    return { ...picture, rows: asReported(rows, asked), bar, caption };
  }
  const bar = { ...seat.bar(), knowledge: 'Now you see every vote' };
  return { ...picture, rows, bar, caption: outcome(choice === accept.value, wasSold, unseen) };
}

/** A promise reports only the latest vote, and so hides older ones. The last row is the reader's own. */
function asReported(rows: readonly VoteRow[], asked: readonly string[]): VoteRow[] {
  const isKnown = (row: number, at: number) =>
    row === rows.length - 1 ||
    (asked.includes(`a${at + 1}`) && rows.slice(row + 1).every(({ votes }) => !votes[at]));
  return rows.map(({ label, hue, votes }, row) => ({
    label,
    hue,
    votes: votes.map((vote, at) => (isKnown(row, at) ? vote : '?')),
  }));
}

function outcome(isSafe: boolean, wasSold: boolean, unseen: readonly string[]): string {
  if (isSafe)
    return wasSold
      ? 'Safe. Bo had the seat already, and keeps it.'
      : 'Safe. Nobody had the seat, and now Bo has it.';
  if (!wasSold) return 'Lucky. Nobody had the seat, but you got the same replies as when Bo had it.';
  const missed =
    unseen.length > 0 ? ` ${servers(unseen)}, which you did not ask, had voted for him too.` : '';
  return `Bo had the seat already.${missed}`;
}

const reasons = (unseen: readonly string[]) => ({
  Ann: 'Try 2 asked a majority first. None had voted for Ann, and all promised to refuse try 1. She can never win there.',
  Bo:
    unseen.length > 0
      ? 'The latest try reported may have won, with votes that you cannot see.'
      : 'Three servers reported him from one try: he had won.',
  Cy: 'Your own value is safe only if nobody else can have won.',
});
