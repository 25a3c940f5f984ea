/** Tells a run that the checker has found for single-decree Paxos as the sale of the last seat, on the board of Ann and Bo. */
import type { CounterexampleStep } from '../../../../model-check/index.ts';
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import { Message } from '../../../../spec/message.ts';
import { includesQuorum, type QuorumSystem } from '../../../../spec/quorum.ts';
import type { Deviation } from '../commentary.ts';
import { type Desk, type Frame, PEOPLE } from '../frame.ts';
import { sentence } from '../words.ts';
import type { ServerCard, VoteRow } from './picture.ts';
import { seatBar } from './seat.ts';

export interface BoardFrame extends Frame {
  /** What the actor would do with every rule in place, in the first step in which that differs. */
  readonly remark?: string;
  readonly cards: readonly ServerCard[];
  readonly rows: readonly VoteRow[];
}

/** A row of the board. Under a faulty rule, two tries can have the same ballot. */
interface Try {
  readonly desk: string;
  readonly ballot: Ballot;
  /** The number of this try among those of its desk. */
  readonly number: number;
  value?: string;
  readonly voters: string[];
}

const nameOfDesk = (desk: string): string => PEOPLE[desk as Desk] ?? desk;
const nameOfValue = (value: string): string => nameOfDesk(value.replace('v', 'p'));
const nameOfServer = (id: string): string => id.replace('a', 'server ');
const nameOfTry = ({ desk, number }: Try): string =>
  `${nameOfDesk(desk)}’s try${number > 1 ? ` ${number}` : ''}`;

/** Returns a frame for each step of a run without learners. */
export function boardOf(
  steps: readonly CounterexampleStep[],
  servers: readonly string[],
  quorums: QuorumSystem,
  deviation?: Deviation,
): BoardFrame[] {
  const board = new Board(servers, quorums);
  return steps.map((step) => {
    const sent = Message.array().parse(step.sent);
    const isFaulty = step.number === deviation?.number;
    const subject = step.actor.startsWith('a') ? nameOfServer(step.actor) : nameOfDesk(step.actor);
    const instead = isFaulty && board.describe(step, Message.array().parse(deviation.sent));
    const caption = sentence(`${subject} ${board.describe(step, sent)}`);
    if (step.rule === '1a') board.startTry(step.actor, sent);
    for (const message of sent) board.record(step, message);
    return {
      caption,
      ...(instead && { name: 'Mistake', remark: `With every rule in place, ${subject} ${instead}.` }),
      ...board.draw(),
    };
  });
}

class Board {
  private readonly servers: readonly string[];
  private readonly quorums: QuorumSystem;
  private readonly tries: Try[] = [];
  /** The highest ballot that each server has promised or voted in. A server that breaks a promise has still given it. */
  private readonly promises = new Map<string, { readonly ballot: Ballot; readonly desk: string }>();

  constructor(servers: readonly string[], quorums: QuorumSystem) {
    this.servers = servers;
    this.quorums = quorums;
  }

  /** Says what an actor does in a step if it sends these messages, as the predicate of a sentence. */
  describe({ rule, event, message }: CounterexampleStep, [sent]: readonly Message[]): string {
    const received = Message.nullable().parse(message);
    if (rule === 'crash')
      return `crashes and restarts${Object(event).lost ? ', before its last write is on disk' : ''}`;
    if (received === null)
      return `starts a try${sent ? '' : ' with the same ballot as before'}, and asks for promises`;
    if (received.type === 'promise') {
      const promise = `gets the promise of ${nameOfServer(received.from)}`;
      return sent?.type === 'accept'
        ? `${promise}, and asks for votes for ${nameOfValue(sent.value)}`
        : `${promise}, and waits`;
    }
    const desk = nameOfDesk(received.from);
    if (sent?.type === 'accepted') return `votes for ${nameOfValue(sent.value)} in ${desk}’s try`;
    if (sent?.type !== 'promise') return `refuses ${desk}`;
    return `promises ${desk}, and reports ${sent.accepted ? `its vote for ${nameOfValue(sent.accepted.value)}` : 'no vote'}`;
  }

  /** A step lists only new messages, so a proposer that uses its ballot again sends none. */
  startTry(desk: string, [prepare]: readonly Message[]): void {
    const earlier = this.tries.filter((each) => each.desk === desk);
    const ballot = prepare?.type === 'prepare' ? prepare.ballot : earlier.at(-1)?.ballot;
    if (ballot) this.tries.push({ desk, ballot, number: earlier.length + 1, voters: [] });
  }

  record({ actor, message: received }: CounterexampleStep, message: Message): void {
    const latestTry = this.tries.findLast(({ desk }) => desk === actor);
    if (message.type === 'accept' && latestTry) latestTry.value = message.value;
    if (message.type !== 'promise' && message.type !== 'accepted') return;

    const { ballot } = message;
    const desk = Message.parse(received).from;
    if (compareBallots(ballot, this.promises.get(actor)?.ballot ?? null) > 0)
      this.promises.set(actor, { ballot, desk });
    if (message.type === 'promise') return;
    this.tries
      .find(
        (each) =>
          each.desk === desk && compareBallots(each.ballot, ballot) === 0 && each.value === message.value,
      )
      ?.voters.push(actor);
  }

  draw(): Pick<BoardFrame, 'cards' | 'rows' | 'bar'> {
    const cards = this.servers.map((id) => {
      const desk = this.promises.get(id)?.desk;
      return { id, note: desk ? `promised ${nameOfDesk(desk)}` : '', hue: `of-${desk ?? 'none'}` };
    });
    const rows = this.tries
      .toSorted((a, b) => compareBallots(a.ballot, b.ballot))
      .map((each): VoteRow => {
        const name = nameOfValue(each.value ?? '');
        return {
          label: nameOfTry(each),
          hue: `of-${each.desk}`,
          votes: this.servers.map((id) => (each.voters.includes(id) ? name : '')),
          chosen: includesQuorum(this.quorums.phase2, each.voters) ? name : undefined,
        };
      });
    const owners = [...new Set(rows.flatMap(({ chosen }) => chosen ?? []))];
    return { cards, rows, bar: seatBar(owners, 'Nobody knows it yet') };
  }
}
