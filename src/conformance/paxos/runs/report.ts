/** Puts the violation of a large run into the report of the searches. */
import type { Counterexample, Report } from '../../../../model-check/internal.ts';
import { inferRule } from '../../programs/infer-rule.ts';
import type { OpaqueActor, OpaqueSystem } from '../../programs/local-state.ts';
import type { ConformanceResultDraft } from '../../programs/result.ts';
import { PROGRESS_PROPERTY } from '../setup/progress-goal.ts';
import { describeCause } from './cause.ts';
import { type Cluster, READERS } from './cluster.ts';
import type { Failure } from './episode.ts';
import { STATEMENTS } from './judge.ts';
import { RECOVERY_STATEMENT } from './recovery.ts';
import { describeEvent, listReceived, type Step, showMessages } from './step.ts';

const RUN_STATEMENTS: Readonly<Record<string, string>> = {
  ...STATEMENTS,
  [PROGRESS_PROPERTY]: RECOVERY_STATEMENT,
};

export function withFailure(searched: ConformanceResultDraft, failure: Failure): ConformanceResultDraft {
  const { report, system, roles } = searched;
  const { steps, settings, recovery } = failure.run;
  const { cluster, programs } = settings;
  const { breach, finding } = failure.violation;
  const { property: name, facts, cause } = breach;
  const statement =
    RUN_STATEMENTS[name] ?? report.properties.find((each) => each.name === name)?.statement ?? '';
  const { length } = steps;
  const counterexample: Counterexample = {
    property: name,
    statement,
    length,
    isShortest: false,
    steps: steps.map((step, index) =>
      toReportedStep(step, index + 1, cluster, !!finding && index === length - 1),
    ),
    ...(recovery &&
      name === PROGRESS_PROPERTY && {
        recovery: { connected: [...recovery.connected], start: recovery.after + 1, repeatsFrom: length + 1 },
      }),
    facts,
  };
  const isBlamed = ({ role, command }: { role: string; command: string }) => {
    const program = programs.get(finding?.actor ?? '');
    return program?.role === role && program.command === command;
  };
  return {
    report: {
      ...report,
      verdict: 'violated',
      stopped: { kind: 'violation' },
      configuration: describeCluster(cluster),
      covers: ['one large run; the numbers of states and transitions are those of the first search'],
      counterexample,
      properties: [
        { name, kind: 'requirement', statement, verdict: 'violated', length },
        // The verdicts of the search do not apply to the configuration of this run.
        ...report.properties
          .filter((property) => property.name !== name)
          .map(({ length: _, ...property }) => ({ ...property, verdict: 'incomplete' as const })),
      ],
      foreign: (report.foreign ?? []).map((each) =>
        finding && isBlamed(each) ? { ...each, findings: [finding] } : each,
      ),
      ...(cause &&
        programs.has(cause.step.actor) && { guiltyAnswers: describeCause(cause, steps, cluster.selves) }),
    },
    system: withActorsOf(cluster, system),
    roles,
  };
}

function describeCluster({
  isLog,
  acceptors,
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
  const effect = send.length > 0 ? `, and sends ${showMessages(send)}` : '';
  return {
    number,
    actor,
    role,
    rule: event.type === 'crash' ? 'crash' : inferRule(send, /* hasStateChanged */ true),
    event: event.type === 'crash' ? { type: 'crash', actors: [actor] } : event,
    message: listReceived([step])[0] ?? null,
    sent: send,
    changed: [],
    text: `${role} ${actor} ${describeEvent(event)}${hasFailed ? ', and gives no valid response' : effect}`,
  } as unknown as Counterexample['steps'][number];
}

/** A diagram takes its lanes from the system, which may have fewer actors than the run. */
function withActorsOf({ selves }: Cluster, system: OpaqueSystem): OpaqueSystem {
  const names = [...selves.map(({ id }) => id), ...READERS];
  return { ...system, actors: names.map((name) => ({ ...(system.actors[0] as OpaqueActor), name })) };
}
