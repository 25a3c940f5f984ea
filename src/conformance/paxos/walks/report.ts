/** Describes the violation of a random walk for a report. */
import type { Counterexample, Report } from '../../../../model-check/internal.ts';
import { inferRule } from '../../programs/infer-rule.ts';
import type { OpaqueSystem } from '../../programs/local-state.ts';
import type { SampledViolation } from '../../programs/plan/stage.ts';
import { WELL_BEHAVED } from '../../programs/well-behaved.ts';
import { withAdvice } from '../setup/input-limits.ts';
import { isStagedNack } from './boundaries.ts';
import { STATEMENTS } from './breach.ts';
import { describeCause } from './cause.ts';
import { type Cluster, READERS } from './cluster.ts';
import { PROGRESS_PROPERTY } from './exchange.ts';
import type { Failure } from './numbered-run.ts';
import { RECOVERY_STATEMENT } from './recovery.ts';
import { describeEvent, listReceived, type Step, showMessages } from './step.ts';

const LOG_PROPERTIES = ['in-order', 'linearizable', 'confirms-reads'];

/** Returns the properties that the random walks test. */
export const listRunProperties = (isLog: boolean) =>
  Object.entries({ [PROGRESS_PROPERTY]: RECOVERY_STATEMENT, ...STATEMENTS })
    .filter(([name]) => isLog || !LOG_PROPERTIES.includes(name))
    .map(([name, statement]) => ({ name, kind: 'requirement' as const, statement }));

export function toCounterexample({
  run: { steps, settings, recovery },
  violation,
  advice,
}: Failure): Counterexample {
  const { property, facts } = violation.breach;
  const { statement } = listRunProperties(true).find(({ name }) => name === property) ?? WELL_BEHAVED;
  const { length } = steps;
  const hasStagedNacks = listReceived(steps).some((message) => isStagedNack(message, steps));
  const explained = hasStagedNacks
    ? `${facts} (the checker has made up the first nacks, to skip to a large round)`
    : facts;
  return {
    property,
    statement,
    length,
    isShortest: false,
    steps: steps.map((step, index) =>
      toReportedStep(step, index + 1, settings.cluster, !!violation.finding && index === length - 1),
    ),
    ...(recovery &&
      property === PROGRESS_PROPERTY && {
        recovery: { connected: [...recovery.connected], start: recovery.after + 1, repeatsFrom: length + 1 },
      }),
    facts: withAdvice(explained, advice),
  };
}

export function describeFailure(
  failure: Failure,
  system: OpaqueSystem,
): { readonly violation: SampledViolation; readonly system: OpaqueSystem } {
  const { steps, settings } = failure.run;
  const { cluster, programs, labels, origin } = settings;
  const {
    finding,
    breach: { cause },
  } = failure.violation;
  const program = finding && programs.get(finding.actor);
  const violation: SampledViolation = {
    configuration: describeCluster(cluster),
    covers: ['one random walk; the numbers of states and transitions are those of the first search'],
    counterexample: toCounterexample(failure),
    largeRun: origin,
    ...(finding && program && { blamed: { command: program.command, role: program.role, finding } }),
    ...(cause &&
      programs.has(cause.step.actor) && {
        guiltyAnswers: describeCause(cause, steps, cluster.selves, labels),
      }),
  };
  return { violation, system: withActorsOf(cluster, system) };
}

function describeCluster({
  isLog,
  membership: { acceptors },
  proposers,
  learners,
  window,
}: Cluster): Report['configuration'] {
  return isLog
    ? { acceptors: acceptors.length, leaders: proposers.length, replicas: learners.length, window }
    : { acceptors: acceptors.length, proposers: proposers.length, learners: learners.length };
}

const roleOf = (actor: string, { selves }: Cluster) =>
  selves.find(({ id }) => id === actor)?.role.replace('log-', '') ?? 'client';

function toReportedStep(step: Step, number: number, cluster: Cluster, hasFailed: boolean) {
  const { actor, event, send } = step;
  const role = roleOf(actor, cluster);
  const hasChanges = cluster.membership.changesAfter !== undefined;
  const effect = send.length > 0 ? `, and sends ${showMessages(send, hasChanges)}` : '';
  return {
    number,
    actor,
    role,
    rule: event.type === 'crash' ? 'crash' : inferRule(send, /* hasStateChanged */ true),
    event: event.type === 'crash' ? { ...event, actors: [actor] } : event,
    message: listReceived([step])[0] ?? null,
    sent: send,
    changed: [],
    text: `${role} ${actor} ${describeEvent(event)}${hasFailed ? ', and gives no valid response' : effect}`,
  } as unknown as Counterexample['steps'][number];
}

/** A diagram takes its lanes from the system, which may have fewer actors than the run. */
function withActorsOf({ selves }: Cluster, system: OpaqueSystem): OpaqueSystem {
  const names = [...selves.map(({ id }) => id), ...READERS];
  return { ...system, actors: names.map((name) => ({ ...system.actors[0]!, name })) };
}
