import { type ActorId, includesQuorum, type QuorumSystem, showBallot } from '../../../spec/index.ts';
import { getOrAdd } from '../../collections.ts';
import type { TraceMessage } from '../../systems/trace-format.ts';
import { messagesIn, weight } from './network.ts';
import type { TraceReport } from './report.ts';
import type { Line } from './run.ts';

/** The votes for a proposal. */
interface Votes {
  readonly value: string;
  by: readonly ActorId[];
}

/** The votes and values of one instance of consensus, in a compact form: there is one for each slot. */
interface Instance {
  /** By the text of the proposal. */
  readonly votes: Map<string, Votes>;
  /** The values that were chosen, each with the first proposal that was. */
  chosen: readonly (readonly [value: string, proposal: string])[];
  /** The values that were learned, each with its first learner. */
  learned: readonly (readonly [value: string, by: ActorId])[];
  /** The number of instances that it counts as. */
  weight: number;
}

const NONE: readonly never[] = [];

/** A requirement that the lines of a trace contradict, whether or not a run explains them. */
type Contradiction = TraceReport['contradictions'][number];
type Position = Pick<Line, 'number' | 'place'>;

/** Finds contradictions among the votes and the learned values of a trace, independently of the states of its actors. */
export class ContradictionChecker {
  readonly found: Contradiction[] = [];
  private readonly phase2: QuorumSystem['phase2'];
  private readonly most: number;
  private readonly instances = new Map<number, Instance>();
  private size = 0;
  /** Whether some slots have been forgotten. */
  forgotten = false;

  /** @param most slots remembered; fewer if their values are long */
  constructor({ phase2 }: QuorumSystem, most: number) {
    this.phase2 = phase2;
    this.most = most;
  }

  /** Records the votes and the learned values in a line. */
  feed(line: Line): void {
    const { entry } = line;
    for (const message of messagesIn(entry)) this.message(message, line);
    if ((entry.event === 'learned' || entry.event === 'applied') && entry.value !== undefined)
      this.learned(entry.actor, entry.slot ?? 0, entry.value, line);
  }

  message(message: TraceMessage, line: Position): void {
    const slot = 'slot' in message ? message.slot : 0;
    if (message.type === 'decision') this.learned(message.from, slot, message.value, line);
    if (message.type !== 'accepted') return;
    const { from, ballot, value } = message;
    const instance = this.instance(slot);
    const proposal = `(${showBallot(ballot)}, ${value})`;
    // A slice of the proposal, which takes no room of its own.
    const text = proposal.slice(-1 - value.length, -1);
    const votes = instance.votes.get(proposal) ?? { value: text, by: NONE };
    if (votes.by.includes(from)) return;
    if (votes.by === NONE) {
      instance.votes.set(proposal, votes);
      this.grow(instance, weight(proposal));
    }
    votes.by = [...votes.by, from];
    if (valueIn(instance.chosen, value) || !includesQuorum(this.phase2, votes.by)) return;
    instance.chosen = [...instance.chosen, [votes.value, proposal]];
    if (instance.chosen.length > 1) {
      const both = instance.chosen.map(([, each]) => each).join(' and ');
      this.report('agreement', line, `${both} are both chosen${inSlot(slot)}`);
    }
    const other = instance.learned.find(([each]) => !valueIn(instance.chosen, each));
    if (other) this.report('learned-is-chosen', line, notChosen(other, slot, proposal));
  }

  private learned(actor: ActorId, slot: number, value: string, line: Position): void {
    const instance = this.instance(slot);
    if (!valueIn(instance.learned, value)) {
      const voted = [...instance.votes.values()].find((each) => each.value === value)?.value;
      instance.learned = [...instance.learned, [voted ?? value, actor]];
      if (voted === undefined) this.grow(instance, weight(value));
    }
    const { learned, chosen } = instance;
    if (learned.length > 1) {
      const both = learned.map(([each, by]) => `${each} by ${by}`).join(', ');
      this.report('agreement', line, `two values are learned${inSlot(slot)}: ${both}`);
    }
    if (chosen[0] && !valueIn(chosen, value))
      this.report('learned-is-chosen', line, notChosen([value, actor], slot, chosen[0][1]));
  }

  private report(
    property: Contradiction['property'],
    { number: line, place }: Position,
    facts: string,
  ): void {
    if (this.found.every((each) => each.property !== property))
      this.found.push({ property, line, facts, place });
  }

  /** Adds to the size of an instance. If the total is too large, the oldest slots are forgotten, and then the oldest votes of this one. */
  private grow(instance: Instance, more: number): void {
    instance.weight += more;
    this.size += more;
    while (this.size > this.most) {
      const [slot, first] = this.instances.entries().next().value as [number, Instance];
      const [proposal] = first.votes.keys();
      if (first !== instance) {
        this.instances.delete(slot);
        this.size -= first.weight;
      } else if (proposal !== undefined && first.votes.size > 1) {
        first.votes.delete(proposal);
        first.weight -= weight(proposal);
        this.size -= weight(proposal);
      } else return;
      this.forgotten = true;
    }
  }

  private instance(slot: number): Instance {
    return getOrAdd(this.instances, slot, () => ({
      votes: new Map(),
      chosen: NONE,
      learned: NONE,
      weight: 0,
    }));
  }
}

const valueIn = (list: Instance['chosen'], value: string) => list.some(([each]) => each === value);
const inSlot = (slot: number) => (slot === 0 ? '' : ` in slot ${slot}`);
const notChosen = ([value, actor]: Instance['learned'][number], slot: number, chosen: string) =>
  `${actor} has learned ${value}${inSlot(slot)}, and ${chosen} is chosen`;
