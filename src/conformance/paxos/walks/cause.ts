/** Explains a wrong step: what the program had received, what it did, and what it should do. */
import { isSameJson, type Report } from '../../../../model-check/internal.ts';
import { paxosRoles, type Replicated } from '../../../../spec/index.ts';
import { changesIn } from '../../../../spec/multi-paxos/reconfiguration.ts';
import { eventToInput, type PaxosInput } from '../../programs/local-state.ts';
import type { Self } from '../../programs/protocol.ts';
import { type ExternalRole, indexRolesByActor } from '../../programs/role.ts';
import type { ConformanceDraft } from '../../programs/stop-reason.ts';
import { withPrograms } from '../../programs/system.ts';
import { TIMER_ADVICE } from '../../programs/timer-advice.ts';
import { WELL_BEHAVED_PROPERTY } from '../../programs/well-behaved.ts';
import type { Labels } from '../setup/labels.ts';
import type { Setup } from '../setup/setup.ts';
import { createMachine } from '../vectors/machine.ts';
import { recordVectorLine } from '../vectors/write.ts';
import { toCluster } from './cluster.ts';
import { Judge } from './judge.ts';
import { Ledger } from './ledger.ts';
import { hasOnlyExtraRecipients, listMisaddressedProposals } from './misaddressed.ts';
import { startRecorder } from './recorders.ts';
import {
  type Cause,
  describeEvent,
  describeHistory,
  listReceived,
  type RunEvent,
  type Step,
} from './step.ts';

type WrongResponses = NonNullable<Report['guiltyAnswers']>;

const UNUSUAL_LABELS_NOTE =
  'This run has unusual rounds, values and names, because they change how the program responds. Check how the program compares and stores them. To convert ballots to integers, use the list self.proposers, for which a separate program must announce needsProposers.';

export function describeCause(
  { step, since, slot, did, should, mayBeWaiting }: Cause,
  steps: readonly Step[],
  selves: readonly Self[],
  labels?: Labels,
): WrongResponses {
  const { actor } = step;
  const self = selves.find(({ id }) => id === actor) as Self;
  const number = steps.indexOf(step) + 1;
  const own = steps.slice(0, number).filter((each) => each.actor === actor);
  const restart = since && own.slice(own.indexOf(since)).find(({ event }) => event.type === 'crash');
  const guilty = restart ?? step;
  const isRelevant = (each: Step) =>
    each === guilty ||
    listReceived([each]).every(
      (message) =>
        !('slot' in message) || message.slot === (slot ?? message.slot) || changesIn([message]).length > 0,
    );
  const history = own.slice(0, own.indexOf(guilty) + 1).filter(isRelevant);
  const lines = [
    ...describeHistory(
      actor,
      history.map(({ event }) => event),
    ),
    restart
      ? `${actor} has forgotten what it must keep on disk: when it ${describeEvent(step.event)} in step ${number}, it ${did}.`
      : `${actor} then ${did}.`,
    `${actor} should ${should}.`,
    ...(mayBeWaiting ? [`${TIMER_ADVICE}.`] : []),
    // A program that waits cannot be led to other rounds, so its responses differ whatever it does with them.
    ...(labels && !mayBeWaiting ? [UNUSUAL_LABELS_NOTE] : []),
  ];
  const events = own.map(({ event }) => event);
  const vector = buildVector(self, events) as WrongResponses['answers'][number]['vector'];
  return {
    alone: true,
    answers: [
      { actor, role: self.role, step: steps.indexOf(guilty) + 1, text: lines.join(' '), lines, vector },
    ],
    others: [],
  };
}

/** Returns the responses of Synod's role to the same events. */
function buildVector(self: Self, events: readonly RunEvent[]): unknown {
  if (!Object.hasOwn(paxosRoles, self.role)) {
    const { take, vector } = startRecorder(self);
    for (const event of events) take(event);
    return vector;
  }
  const inputs = events.map((event) => eventToInput(event as never) as PaxosInput);
  return recordVectorLine(createMachine(self), inputs);
}

/**
 * Adds the first step of a search's counterexample in which a program breaks a duty, or else sends a proposal to the
 * wrong acceptors. If the report already has wrong responses, the duty only rewords the one in that step, because a
 * duty also says why the response is wrong.
 */
export function withCause(
  report: ConformanceDraft,
  setup: Setup,
  roles: readonly ExternalRole[],
): ConformanceDraft {
  const { counterexample, configuration } = report;
  // The judge relies on quorums that intersect.
  const isJudgeable = !configuration['allowDisjointQuorums'];
  if (!counterexample || !isJudgeable || counterexample.property === WELL_BEHAVED_PROPERTY) return report;

  const roleByActor = indexRolesByActor(roles);
  const ledger = new Ledger(setup.selves.find((self) => self.role === 'proposer' || self.role === 'leader')!);
  const steps = restoreSteps(counterexample.steps, setup, roleByActor);
  const judge = new Judge(ledger, steps, toCluster(setup.selves).acceptors);
  const breaches = steps.flatMap((step) => judge.observe(step));
  // This list is empty if a replica has misled the leader, and then the counterexample stands.
  const misaddressed = listMisaddressedProposals(steps, ledger);
  const isHarmless = breaches.length === 0 && hasOnlyExtraRecipients(steps, ledger);
  if (misaddressed.length > 0 && isHarmless) return withoutVerdict(report);
  const causes = breaches.flatMap(({ cause }) => cause ?? []);
  // A broken duty comes first, because a wrong decision can mislead a correct leader about the acceptors.
  causes.push(...misaddressed);
  const cause = causes.find(({ step }) => roleByActor.has(step.actor));
  if (!cause) return report;
  // The comparison with our roles finds a guilty restart by itself, and does so more exactly.
  const since = report.guiltyAnswers ? undefined : cause.since;
  const judged = describeCause({ ...cause, since }, steps, setup.selves, setup.labels);
  return { ...report, guiltyAnswers: report.guiltyAnswers ? reword(report.guiltyAnswers, judged) : judged };
}

/** Withdraws a counterexample that is due to the way in which a search counts votes. The walks still judge the leader. */
function withoutVerdict({ counterexample: _, properties, ...report }: ConformanceDraft): ConformanceDraft {
  return {
    ...report,
    verdict: 'incomplete',
    stopped: { kind: 'extra-recipients' },
    properties: properties.map(({ length: __, ...each }) => ({ ...each, verdict: 'incomplete' })),
  };
}

function reword(compared: WrongResponses, judged: WrongResponses): WrongResponses {
  const answers = compared.answers.map((answer) => {
    const twin = judged.answers.find(({ step }) => step === answer.step);
    return twin ? { ...twin, vector: answer.vector } : answer;
  });
  return { ...compared, answers };
}

/** A report has neither the replicas' logs nor repeated messages, so the actors take the steps again. */
function restoreSteps(
  reported: NonNullable<Report['counterexample']>['steps'],
  setup: Setup,
  roleByActor: ReadonlyMap<string, ExternalRole>,
): Step[] {
  const system = withPrograms({ ...setup, isWithinBounds: () => true }, [...new Set(roleByActor.values())]);
  const statesByActor = new Map(system.actors.map(({ name, initial }) => [name, [initial]]));
  return reported.map(({ actor, role, event: recorded }) => {
    const event = recorded as RunEvent;
    const { transition, restart } = system.actors.find(({ name }) => name === actor)!;
    const states = statesByActor.get(actor) as unknown[];
    const { state, send } =
      event.type === 'crash'
        ? { state: restart?.(states.at(event.lost ? -2 : -1)), send: [] }
        : transition(states.at(-1), event as never);
    if (!isSameJson(state, states.at(-1))) states.push(state);
    return { actor, event, send, log: role === 'replica' ? (state as Replicated) : undefined };
  });
}
