/**
 * Proposers that begin their ballots in certain rounds only. They begin those in between as well, whose messages are lost: so ballot
 * 10 is one step away, as ballot 1 is.
 */
import type { Ballot } from '../../../spec/index.ts';
import { tryParseJson } from '../../json.ts';
import type { Line, LineResponse } from './child.ts';
import type { AnyEvent, OpaqueActor, OpaqueSystem } from './local-state.ts';
import type { HelloAnswer, Self } from './protocol.ts';
import type { LineTransport } from './protocol-client.ts';

/** Ballots that a program begins one after the other to reach a round; beyond that, a nack has to make it skip some. */
const MOST_BALLOTS = 20;

const begins = (event: { readonly type?: unknown }) => event.type === 'start' || event.type === 'time-out';

/** The round in which a proposer is to begin, if it has begun a lower one that is not among these. */
function roundAfter(ballots: readonly Ballot[], { round, proposer }: Ballot): number | undefined {
  const rounds = ballots.filter((ballot) => ballot.proposer === proposer).map((ballot) => ballot.round);
  const next = rounds.find((each) => each >= round);
  return next === round ? undefined : next;
}

/** A system whose proposers or leaders begin these ballots only; if there are none, the unchanged system. */
export function withBeginnings(ballots: readonly Ballot[] | undefined, system: OpaqueSystem): OpaqueSystem {
  if (!ballots) return system;
  const begin = new Set(ballots.map(({ proposer }) => proposer));
  const actors = system.actors.map((actor) => (begin.has(actor.name) ? beginningAt(ballots, actor) : actor));
  return { ...system, actors };
}

function beginningAt(ballots: readonly Ballot[], actor: OpaqueActor): OpaqueActor {
  return {
    ...actor,
    transition(state, event) {
      const outcome = actor.transition(state, event);
      const { ballot } = outcome.state as { readonly ballot?: Ballot | null };
      const round = begins(event) && ballot ? roundAfter(ballots, ballot) : undefined;
      if (round === undefined) return outcome;
      return actor.transition({ ...(state as object), ballot: { ...ballot, round: round - 1 } }, event);
    },
  };
}

type SentCall = { readonly type: string; readonly self?: Self; readonly event: AnyEvent };

/** A program that begins these ballots only. If it cannot reach the round of one, it ends in a lower one. */
export class BeginningAt implements LineTransport {
  private readonly ballots: readonly Ballot[];
  private readonly child: LineTransport;
  /** The answer to `hello`, if the process can continue with other actors. */
  private greeting: HelloAnswer | undefined;
  private self: Self | undefined;

  constructor(ballots: readonly Ballot[], child: LineTransport, greeting?: HelloAnswer) {
    this.ballots = ballots;
    this.child = child;
    this.greeting = greeting;
  }

  async stop(): Promise<void> {
    await this.child.stop();
  }

  exchange(lines: readonly string[], fresh = false): LineResponse {
    if (fresh && this.greeting) return { lines: [{ number: 0, text: JSON.stringify(this.greeting) }] };
    const answered: Line[] = [];
    let from = 0;
    for (const [at, line] of lines.entries()) {
      const call = JSON.parse(line) as SentCall;
      this.self = call.self ?? this.self;
      const isBeginning = call.type === 'step' && begins(call.event);
      if (!isBeginning && at < lines.length - 1) continue;
      const response = this.child.exchange(lines.slice(from, at + 1), fresh);
      answered.push(...response.lines);
      const last =
        isBeginning && !response.problem ? this.continued(call, answered.pop() as Line) : undefined;
      answered.push(...(last?.lines ?? []));
      const problem = response.problem ?? last?.problem;
      if (problem) {
        this.greeting = undefined;
        return { lines: answered, problem };
      }
      from = at + 1;
    }
    return { lines: answered };
  }

  /** The answer to the event that begins a ballot, after as many of them as it takes. */
  private continued(call: SentCall, first: Line): LineResponse {
    let line = first;
    for (let count = 0; count < MOST_BALLOTS; count++) {
      const ballot = begun(line);
      const round = ballot && roundAfter(this.ballots, ballot);
      if (!ballot || round === undefined) break;
      const isFar = round - ballot.round > MOST_BALLOTS;
      const refused = isFar ? this.next(call, line, this.refusal(ballot, round)) : { lines: [line] };
      // It need not understand nacks.
      if (refused.problem || !parsed((refused.lines[0] as Line).text)) break;
      const response = this.next(call, refused.lines[0] as Line, call.event);
      if (response.problem) return response;
      line = response.lines[0] as Line;
      if (isFar && begun(line)?.round !== round) break;
    }
    return { lines: [line] };
  }

  /** The answer to one more event, in the state of the last answer. */
  private next(call: SentCall, last: Line, event: AnyEvent): LineResponse {
    const state = 'state' in call ? { state: parsed(last.text)?.state } : {};
    return this.child.exchange([JSON.stringify({ ...call, ...state, event })]);
  }

  /** A nack after which the next ballot is in that round. */
  private refusal(ballot: Ballot, round: number): AnyEvent {
    const { id = '', acceptors = [] } = this.self as { id?: string; acceptors?: readonly string[] };
    const other = this.ballots.find(({ proposer }) => proposer !== id)?.proposer ?? id;
    const promised = { round: round - 1, proposer: other };
    const message = { type: 'nack' as const, from: acceptors[0] as string, to: [id], ballot, promised };
    return { type: 'receive', message };
  }
}

interface Answer {
  readonly state?: unknown;
  readonly send?: readonly { readonly type: string; readonly ballot: Ballot }[];
}

/** The ballot that an answer begins. */
const begun = ({ text }: Line) => parsed(text)?.send?.find(({ type }) => type === 'prepare')?.ballot;

const parsed = (text: string) => tryParseJson(text) as Answer | undefined;
