/** The states of the shipped roles as the proof sees them, and their steps as its actions. */
import {
  initialStateUnvalidated,
  type NaiveState,
  stepsFromUnvalidated,
} from '../../model-check/internal.ts';
import {
  type AcceptorState,
  compareBallots,
  type Message,
  type PaxosSystem,
  type Proposal,
  showBallot,
} from '../../spec/index.ts';
import type { Bounds } from '../../spec/mutants/index.ts';
import { topologyOf } from '../../spec/single-decree/configuration.ts';
import { type RoleState, sent } from '../../spec/single-decree/facts.ts';
import { paxos as theory } from '../../spec/verification/proofs/paxos.ts';
import type { Action } from '../../spec/verification/proofs/theory.ts';
import { assignments, isTrue, next, parse, relation, type Structure } from './structure.ts';

type State = NaiveState<RoleState, Message>;
export interface Step {
  readonly before: Structure;
  readonly after: Structure;
}

const together = (quorum: readonly string[]) => quorum.join('+');

/** A proposal as two names; of none, the constants of the proof. */
const named = (proposal: Pick<Proposal, 'ballot' | 'value'> | null) =>
  proposal ? [showBallot(proposal.ballot), proposal.value] : ['none', 'nothing'];

/** What the proof takes for given: who is there, and in which order. */
function given(configuration: Bounds): Structure {
  const { acceptors, quorums, ballots, values } = topologyOf(configuration);
  const inputs = [...new Set(Object.values(values))];
  const members = (family: readonly (readonly string[])[]) =>
    relation(family.flatMap((quorum) => quorum.map((member) => [member, together(quorum)])));
  const numbers = ['none', ...ballots.map(showBallot)];
  return {
    sorts: {
      Acceptor: acceptors,
      Ballot: numbers,
      Value: ['nothing', ...inputs],
      Phase1Quorum: quorums.phase1.map(together),
      Phase2Quorum: quorums.phase2.map(together),
    },
    relations: {
      in1: members(quorums.phase1),
      in2: members(quorums.phase2),
      input: relation(inputs.map((value) => [value])),
      below: relation(numbers.flatMap((n, at) => numbers.slice(0, at).map((m) => [m, n]))),
    },
  };
}

/** What the proof sees of a state. */
function seen(configuration: Bounds, { actors }: State): Structure {
  const { acceptors, ballots } = topologyOf(configuration);
  const { sorts, relations } = given(configuration);
  const state = (acceptor: string) => actors[acceptor]?.state as AcceptorState;
  const all = <T extends Message['type']>(type: T) =>
    Object.values(actors).flatMap((actor) => sent(actor, type));
  const refused = (acceptor: string) =>
    [null, ...ballots].filter((ballot) => compareBallots(ballot, state(acceptor).promised) < 0);
  return {
    sorts,
    relations: {
      ...relations,
      refuses: relation(acceptors.flatMap((a) => refused(a).map((ballot) => [a, showBallot(ballot)]))),
      remembers: relation(acceptors.map((a) => [a, ...named(state(a).accepted)])),
      promise: relation(all('promise').map((m) => [m.from, showBallot(m.ballot), ...named(m.accepted)])),
      accept: relation(all('accept').map(named)),
      accepted: relation(all('accepted').map((vote) => [vote.from, ...named(vote)])),
    },
  };
}

/** Every step of a system, as the proof sees it, each once. */
export function stepsOf(configuration: Bounds, system: PaxosSystem): Step[] {
  const structures = new Map<string, Structure>();
  const open: State[] = [];
  const structureOf = (state: State) => {
    const text = JSON.stringify(state);
    if (!structures.has(text)) open.push(state);
    const structure = structures.get(text) ?? seen(configuration, state);
    structures.set(text, structure);
    return structure;
  };
  const steps = new Map<string, Step>();
  structureOf(initialStateUnvalidated(system));
  for (let state = open.pop(); state; state = open.pop()) {
    const before = structureOf(state);
    for (const { next } of stepsFromUnvalidated(system, state)) {
      const after = structureOf(next);
      steps.set(`${text(before)} -> ${text(after)}`, { before, after });
    }
  }
  return [...steps.values()];
}

export const text = ({ relations }: Structure) =>
  Object.values(relations)
    .map((tuples) => [...tuples].sort().join(' '))
    .join('|');

/** Whether a step is an action of the proof, or changes nothing that it sees. */
export function isAction({ before, after }: Step): boolean {
  return text(before) === text(after) || theory.actions.some((action) => leads(action, before, after));
}

function leads(action: Action, before: Structure, after: Structure): boolean {
  const { parameters: of, guard, quorum } = action;
  const members = quorum ? [`(forall ((a Acceptor)) (=> (in1 a S) ${quorum.reports}))`] : [];
  const enabled = [...guard, ...members].map(parse);
  return assignments(before, parse(`(${of})`)).some(
    (way) =>
      enabled.every((formula) => isTrue(before, formula, way)) &&
      text({ ...before, relations: next(theory, action, before, way) }) === text(after),
  );
}
