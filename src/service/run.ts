/** Takes one run: recorded steps, a storm and a calm, each of which may be left out. Then judges the history. */
import { Calm, type LaterProperty, PATIENCE } from './calm.ts';
import { Cluster, type Violation } from './cluster.ts';
import { type Judgement, judge } from './judge.ts';
import type { Subject } from './options.ts';
import type { Plan } from './plan.ts';
import { Script } from './script.ts';
import type { Setup, Step } from './steps.ts';
import { Storm } from './storm.ts';

export interface Scenario {
  readonly setup: Setup;
  readonly script?: readonly Step[];
  readonly isLoose?: boolean;
  readonly plan?: Plan;
  readonly maxSteps?: number;
  /** The last property that the calm checks. Without one, the run has no calm. */
  readonly calm?: LaterProperty | 'recovers' | undefined;
  readonly patience?: number;
  readonly isExplained?: boolean;
}

export interface Outcome {
  readonly cluster: Cluster;
  readonly judgement: Judgement;
  readonly failure?: Failure;
}

export interface Failure extends Violation {
  /** Repeats the failure, and has only recorded steps and a calm. */
  readonly scenario: Scenario & { readonly script: readonly Step[] };
  /** The number of steps up to the wrong reply or the exception, or up to the start of the stall. */
  readonly length: number;
}

export async function run(subject: Subject, scenario: Scenario): Promise<Outcome> {
  const { setup, script, plan, calm: lastProperty } = scenario;
  const cluster = new Cluster(subject, setup, scenario.isExplained);
  let calm: Calm | undefined;
  let stepsBeforeCalm = 0;
  await cluster.watch(async () => {
    if (script) await new Script(cluster, scenario.isLoose ?? false).run(script);
    if (plan && !cluster.hasEnded) await new Storm(cluster, plan, scenario.maxSteps).run();
    if (!lastProperty || cluster.hasEnded) return;
    stepsBeforeCalm = cluster.steps.length;
    calm = new Calm(cluster, scenario.patience ?? PATIENCE);
    await calm.check(lastProperty === 'recovers' ? undefined : lastProperty);
  });

  const judgement = judge(subject, cluster.operations.values());
  const { steps, violation } = cluster;
  const failAfter = (length: number, cause: Violation): Outcome => ({
    cluster,
    judgement,
    failure: { ...cause, length, scenario: { setup, script: steps.slice(0, length) } },
  });
  if (judgement.verdict === 'violated') {
    const { client, seq, input, reply } = judgement.wrong;
    const message = `${reply!.step.server} replies ${reply!.output} to ${client}#${seq}, which asked for ${input}`;
    // A reply may be wrong only because of a refusal that comes after it.
    const refusals = cluster.operations
      .values()
      .filter(({ invoked }) => invoked < judgement.wrong.returned!)
      .map(({ refusal }) => refusal);
    const needed = new Set([reply!.step, ...refusals]);
    return failAfter(steps.findLastIndex((step) => needed.has(step)) + 1, {
      property: 'linearizable',
      message,
    });
  }
  if (!violation) return { cluster, judgement };
  if (violation.property === 'well-behaved' || calm?.stepsBeforeFailure === undefined)
    return failAfter(steps.length, violation);
  const repeat = { setup, script: steps.slice(0, stepsBeforeCalm), calm: lastProperty };
  return { cluster, judgement, failure: { ...violation, length: calm.stepsBeforeFailure, scenario: repeat } };
}
