/**
 * A whole model checker for the three roles. It visits every reachable state, breadth first, and prints a shortest
 * run that violates an invariant. The proposers p1 and p2 each start one ballot, and three acceptors send their votes
 * to the learner l1. No actor crashes, and none sends a nack. To run the checker: npx ts-node examples/check.ts
 */
import { type AcceptorState, acceptor } from '../spec/acceptor.ts';
import { type ActorId, compareBallots } from '../spec/ballot.ts';
import { type LearnerState, learner } from '../spec/learner.ts';
import type { Accepted, Message, Receive } from '../spec/message.ts';
import { agreement, learnedIsChosen, validity } from '../spec/model/invariants.ts';
import { showMessage } from '../spec/model/show.ts';
import { type ProposerEvent, type ProposerState, proposer } from '../spec/proposer.ts';
import { includesQuorum, majorities } from '../spec/quorum.ts';
import { transition } from '../spec/role.ts';

const requests = Object.entries({ p1: 'Ann', p2: 'Bo' });
const acceptors = ['a1', 'a2', 'a3'];
const quorums = majorities(acceptors);

/** A state of the whole system. */
interface World {
  readonly proposers: Readonly<Record<ActorId, ProposerState>>;
  readonly acceptors: Readonly<Record<ActorId, AcceptorState>>;
  readonly learner: LearnerState;
  /** Every message ever sent. A delivery removes no message, so each may arrive late, twice or never. */
  readonly sent: readonly Message[];
}

type Event = Receive | ProposerEvent;

const initial: World = {
  proposers: Object.fromEntries(requests.map(([id]) => [id, proposer.initial])),
  acceptors: Object.fromEntries(acceptors.map((id) => [id, acceptor.initial])),
  learner: learner.initial,
  sent: [],
};

/** Lists all that can happen next: a proposer starts its ballot, or an actor receives a message. */
function* listSteps(world: World): Generator<[ActorId, Event, World]> {
  const listDeliveries = (id: ActorId): Receive[] =>
    world.sent.filter(({ to }) => to.includes(id)).map((message) => ({ type: 'receive', message }));

  for (const [id, value] of requests) {
    const before = world.proposers[id] ?? proposer.initial;
    const starts: Event[] = before.ballot ? [] : [{ type: 'start', value }];
    for (const event of [...starts, ...listDeliveries(id)]) {
      const { state, send } = transition(proposer, { id, acceptors, quorums }, before, event);
      yield [id, event, addMessages({ ...world, proposers: { ...world.proposers, [id]: state } }, send)];
    }
  }
  for (const [id, before] of Object.entries(world.acceptors)) {
    for (const event of listDeliveries(id)) {
      const { state, send } = transition(acceptor, { id, tells: ['l1'], nacks: false }, before, event);
      yield [id, event, addMessages({ ...world, acceptors: { ...world.acceptors, [id]: state } }, send)];
    }
  }
  for (const event of listDeliveries('l1')) {
    const { state, send } = transition(learner, { id: 'l1', quorums, announcesTo: [] }, world.learner, event);
    yield ['l1', event, addMessages({ ...world, learner: state }, send)];
  }
}

/** `sent` is a sorted set, so that two worlds with the same messages have the same JSON. */
function addMessages(world: World, messages: readonly Message[]): World {
  if (messages.length === 0) return world;
  const byJson = new Map([...world.sent, ...messages].map((message) => [JSON.stringify(message), message]));
  const sorted = [...byJson].sort(([a], [b]) => (a < b ? -1 : 1));
  return { ...world, sent: sorted.map(([, message]) => message) };
}

/** Returns the name of an invariant that the world violates. A proposal is chosen once a quorum has voted for it. */
function findViolation(world: World): string | undefined {
  const votes = world.sent.filter((message) => message.type === 'accepted');
  const listVoters = ({ ballot, value }: Accepted): ActorId[] =>
    votes
      .filter((vote) => compareBallots(vote.ballot, ballot) === 0 && vote.value === value)
      .map(({ from }) => from);
  const chosen = votes.filter((vote) => includesQuorum(quorums.phase2, listVoters(vote)));
  const proposed = requests.filter(([id]) => world.proposers[id]?.ballot).map(([, value]) => value);

  if (!validity(chosen, proposed)) return 'validity';
  if (!agreement(chosen)) return 'agreement';
  if (!learnedIsChosen(world.learner.learned, chosen)) return 'learned-is-chosen';
  return undefined;
}

const describeStep = (id: ActorId, event: Event): string =>
  event.type === 'start'
    ? `${id} starts a ballot for ${event.value}`
    : `${id} receives from ${event.message.from}: ${showMessage(event.message)}`;

// A loop over a Map also visits the entries that it adds, so `found` is both the queue and the set of known states.
const found = new Map<string, { world: World; run: readonly string[] }>();
found.set(JSON.stringify(initial), { world: initial, run: [] });
for (const { world, run } of found.values()) {
  const violation = findViolation(world);
  if (violation) {
    console.log([`${violation} is violated in ${run.length} steps:`, ...run].join('\n  '));
    process.exit(1);
  }
  for (const [id, event, next] of listSteps(world)) {
    const key = JSON.stringify(next);
    if (!found.has(key)) found.set(key, { world: next, run: [...run, describeStep(id, event)] });
  }
}
const count = found.size.toLocaleString('en');
console.log(`The three invariants hold in all ${count} states of two ballots, without crashes.`);
