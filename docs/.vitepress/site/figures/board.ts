/** Tells a run that the checker has found for single-decree Paxos as the sale of the last seat, on the board of Ann and Bo. */
import type { CounterexampleStep } from '../../../../model-check/index.ts';
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import { Message } from '../../../../spec/message.ts';
import { includesQuorum, type QuorumSystem } from '../../../../spec/quorum.ts';
import type { Deviation } from '../commentary.ts';
import type { Frame } from '../frame.ts';
import { Captions, nameOfDesk, nameOfValue, reusesBallot } from './captions.ts';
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
  readonly label: string;
  value?: string;
  readonly voters: string[];
}

/** Returns a frame for each step of a run without learners. */
export function boardOf(
  steps: readonly CounterexampleStep[],
  servers: readonly string[],
  quorums: QuorumSystem,
  deviation?: Deviation,
): BoardFrame[] {
  const captions = new Captions(steps);
  const board = new Board(servers, quorums, captions);
  const mistake = steps.find((step) => captions.correct(step, deviation));
  return steps.map((step) => {
    const sent = Message.array().parse(step.sent);
    if (step.rule === '1a') board.startTry(step, sent);
    for (const message of sent) board.record(step, message);
    const remark = step === mistake && captions.correct(step, deviation);
    return { caption: captions.describe(step), ...(remark && { name: 'Mistake', remark }), ...board.draw() };
  });
}

class Board {
  private readonly servers: readonly string[];
  private readonly quorums: QuorumSystem;
  private readonly captions: Captions;
  private readonly tries: Try[] = [];
  /** The highest ballot that each server has promised or voted in. A server that breaks a promise has still given it. */
  private readonly promises = new Map<string, { readonly ballot: Ballot; readonly desk: string }>();

  constructor(servers: readonly string[], quorums: QuorumSystem, captions: Captions) {
    this.servers = servers;
    this.quorums = quorums;
    this.captions = captions;
  }

  startTry(step: CounterexampleStep, [prepare]: readonly Message[]): void {
    const desk = step.actor;
    const previous = this.tries.findLast((each) => each.desk === desk);
    const ballot = prepare?.type === 'prepare' ? prepare.ballot : previous?.ballot;
    if (!ballot) return;
    const label = `${nameOfDesk(desk)}’s ${this.captions.nameOfTry(ballot)}${reusesBallot(step) ? ' again' : ''}`;
    this.tries.push({ desk, ballot, label, voters: [] });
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
      const promise = this.promises.get(id);
      if (!promise) return { id, note: '', hue: 'of-none' };
      const olderTries = this.tries.filter(({ ballot }) => compareBallots(ballot, promise.ballot) < 0);
      return {
        id,
        note: `promised ${this.captions.nameOfTry(promise.ballot)}`,
        hue: `of-${promise.desk}`,
        closedRows: olderTries.map(({ label }) => label),
      };
    });
    const rows = this.tries
      .toSorted((a, b) => compareBallots(a.ballot, b.ballot))
      .map((each): VoteRow => {
        const name = nameOfValue(each.value ?? '');
        return {
          label: each.label,
          hue: `of-${each.desk}`,
          votes: this.servers.map((id) => (each.voters.includes(id) ? name : '')),
          chosen: includesQuorum(this.quorums.phase2, each.voters) ? name : undefined,
        };
      });
    const owners = [...new Set(rows.flatMap(({ chosen }) => chosen ?? []))];
    return { cards, rows, bar: seatBar(owners, 'Nobody knows it yet') };
  }
}
