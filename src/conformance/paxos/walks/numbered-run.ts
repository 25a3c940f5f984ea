/** Plays the random walk with a given number, and shortens the run if it ends in a violation. */
import { isSameJson, RandomStream, shrink } from '../../../../model-check/internal.ts';
import {
  Choices,
  type Move,
  NUMBER_LIMIT,
  NUMBERS_PER_MOVE,
} from '../../../../spec/verification/random/choices.ts';
import { playMoves } from '../../../../spec/verification/random/run.ts';
import type { InputLimits } from '../../programs/protocol.ts';
import { ProgramError } from '../../programs/protocol-client.ts';
import { WELL_BEHAVED_PROPERTY } from '../../programs/well-behaved.ts';
import { findLimits } from '../setup/input-limits.ts';
import { createLabelSets, relabel } from '../setup/labels.ts';
import { AWKWARD_PARTS, AWKWARD_TEXTS } from './awkward.ts';
import { ChangeMoves, TEXT_OF_A_CHANGE } from './change-moves.ts';
import {
  type Cluster,
  type ClusterOptions,
  chooseCluster,
  chooseConnected,
  type FixedBounds,
  toCluster,
} from './cluster.ts';
import { PROGRESS_PROPERTY } from './exchange.ts';
import { type StartBudget, withFewerSteps } from './fewer-steps.ts';
import { Moves, STAGED_RUNS, type StagedRun } from './moves.ts';
import type { Players } from './players.ts';
import { recover } from './recovery.ts';
import { repeatSteps } from './repeat-steps.ts';
import { createProgramPlayer, PortRun, type RunSettings, Violation } from './run.ts';
import { describeEvent, type Player, type Step, showMessages } from './step.ts';

export interface RunOptions extends ClusterOptions, Pick<RunSettings, 'properties'> {
  assignPrograms(cluster: Cluster): RunSettings['programs'];
  /** The index of this walk's set of labels, or undefined for the usual labels. */
  readonly labelSet?: number | undefined;
  readonly limits?: InputLimits;
  /** The runs of boundaries.ts, which come before the random ones. Without this field, no walk has awkward values. */
  readonly boundaryRuns?: readonly StagedRun[];
}

export interface Played {
  readonly run: PortRun;
  readonly violation?: Violation;
}
export interface Failure {
  readonly run: Pick<PortRun, 'steps' | 'settings' | 'recovery'>;
  readonly violation: Violation;
  /** Names the declaration that would rule out the input on which a program has failed. */
  readonly advice?: string | undefined;
}

/** Little happens in single-decree Paxos once a value is chosen, so its runs are shorter. */
const MOVE_COUNTS = { paxos: [2, 4, 6, 8, 12], log: [4, 8, 8, 12, 16, 24] };

/** Shortening repeats a stall many times, so its timers fire only this often. */
const BRIEF_IDLE_ROUNDS = 2;

/** The number is odd, so that the awkward values meet every set of labels and both wirings of servers. */
const RUNS_PER_AWKWARD_RUN = 5;

export class NumberedRun {
  readonly isBoundaryRun: boolean;
  private readonly settings: RunSettings;
  private readonly allowsAnyValue: boolean;
  private readonly staged: StagedRun | undefined;
  private readonly actionChoices: Move;
  /** The actors for which the faults end. The first is a proposer. */
  private readonly connected: readonly string[];
  private readonly moves: readonly Move[];

  constructor(seed: number, number: number, options: RunOptions) {
    const random = new RandomStream(seed, number);
    const { boundaryRuns = [] } = options;
    const stagedRuns = options.isLog ? [...STAGED_RUNS, ...boundaryRuns] : boundaryRuns;
    this.staged = options.servers || options.spares ? undefined : stagedRuns[number];
    this.isBoundaryRun = this.staged !== undefined && boundaryRuns.includes(this.staged);
    const isAwkward = options.boundaryRuns && number % RUNS_PER_AWKWARD_RUN === 3;
    const drawMove = () =>
      Array.from({ length: NUMBERS_PER_MOVE }, () => (this.staged ? 0 : random.nextIntBelow(NUMBER_LIMIT)));
    const fixed = { ...(this.staged && { window: this.staged.window }), ...options.fixed };
    const usual = chooseCluster(new Choices(drawMove()), { ...options, fixed });
    this.settings = {
      ...settle(usual, options.assignPrograms(usual), options.labelSet, options.limits),
      properties: options.properties,
      hasCrashes: options.fixed.crashes !== 0,
      hasNacks: options.fixed.nacks ?? (this.isBoundaryRun || random.nextChance(0.75)),
      ...(isAwkward && {
        awkwardText: AWKWARD_TEXTS[Math.floor(number / RUNS_PER_AWKWARD_RUN) % AWKWARD_TEXTS.length],
      }),
      ...(isAwkward && options.spares && { awkwardText: TEXT_OF_A_CHANGE }),
      ...(this.isBoundaryRun && { awkwardText: AWKWARD_TEXTS[0] }),
    };
    this.allowsAnyValue = options.learners === 0;
    this.actionChoices = drawMove();
    this.connected = chooseConnected(new Choices(drawMove()), this.settings.cluster);
    this.moves = Array.from(
      { length: random.pick(MOVE_COUNTS[options.isLog ? 'log' : 'paxos']) as number },
      drawMove,
    );
  }

  play(players: Players, moves = this.moves, settings = this.settings): Promise<Played> {
    return execute(players, settings, (run) => this.takeFaults(run, moves), this.connected);
  }

  playWithoutRecovery(players: Players): void {
    this.takeFaults(new PortRun(this.settings, players), this.moves);
  }

  private takeFaults(run: PortRun, moves: readonly Move[]): void {
    const AllMoves = run.ledger.membership.changesAfter ? ChangeMoves : Moves;
    if (this.staged) this.staged.play(run, this.connected);
    else playMoves(moves, new AllMoves(run, this.allowsAnyValue, new Choices(this.actionChoices)).actions);
  }

  /** Plays the run again, and returns it up to the first step in which a program sends other messages than before. */
  async repeat(players: Players, { steps }: PortRun): Promise<Failure | undefined> {
    const { run, violation } = await this.play(players);
    const index = run.steps.findIndex(({ send }, each) => !isSameJson(send, steps[each]?.send ?? send));
    const step = run.steps[index];
    if (!step || violation?.finding) return violation && { run, violation };
    const { actor, event, send } = step;
    const text = `when ${actor} ${describeEvent(event)}, its program sends ${showMessages(send)}: expected ${showMessages(steps[index]?.send ?? [])}, as in an earlier run with the same calls`;
    run.steps.length = index + 1;
    return {
      run,
      violation: new Violation(
        { property: WELL_BEHAVED_PROPERTY, facts: text },
        { kind: 'differs', actor, text },
      ),
    };
  }

  /** Leaves out whole moves first, and then steps. Long moves can use up a budget, so each phase gets a new one. */
  async shorten(players: Players, failure: Failure, startBudget: StartBudget): Promise<Failure> {
    const isShort = this.staged !== undefined && STAGED_RUNS.includes(this.staged);
    // Each repetition of a hang would take the whole timeout.
    if (isShort || failure.violation.finding?.kind === 'hang') return failure;
    const { property } = failure.violation.breach;
    const failsAlike = (played: Played): played is Required<Played> =>
      played.violation?.breach.property === property;
    const { settings } = failure.run;
    // Awkward characters would distract from a mistake that does not need them.
    const hasAllParts = AWKWARD_TEXTS.includes(settings.awkwardText ?? '');
    for (const awkwardText of hasAllParts ? [undefined, ...AWKWARD_PARTS] : []) {
      const plainer = await this.play(players, this.moves, { ...settings, awkwardText });
      if (failsAlike(plainer)) return await this.shorten(players, plainer, startBudget);
    }
    const brief = isStall(failure) ? { ...settings, maxIdleRounds: BRIEF_IDLE_ROUNDS } : settings;
    const fewerMoves = await shrink(
      { ...failure, moves: this.moves.map((numbers) => ({ actor: '', isIdle: false, numbers })) },
      async (moves) => {
        const played = await this.play(
          players,
          moves.map(({ numbers }) => numbers),
          brief,
        );
        return failsAlike(played) ? { ...played, moves: [...moves] } : undefined;
      },
      startBudget(),
    );
    const withSteps = (each: Failure) => ({ ...each, steps: listOwnSteps(each) });
    const shortest = await withFewerSteps(
      withSteps(fewerMoves),
      async (steps) => {
        const played = await replayFailure(players, failure, steps, brief);
        return failsAlike(played) ? withSteps(played) : undefined;
      },
      startBudget,
    );
    if (!isStall(failure)) return withoutInnocentRestarts(players, shortest);
    const confirmed = await replayFailure(players, failure, listOwnSteps(shortest));
    return failsAlike(confirmed) ? confirmed : failure;
  }
}

/** A cause blames the disk if the guilty actor has restarted, so only a violation that needs a restart may keep one. */
export async function withoutInnocentRestarts(players: Players, failure: Failure): Promise<Failure> {
  const { cause, property } = failure.violation.breach;
  const steps = failure.run.steps.filter(
    ({ actor, event }) => event.type !== 'crash' || actor !== cause?.since?.actor,
  );
  if (steps.length === failure.run.steps.length) return failure;
  const { run, violation } = await replayFailure(players, failure, steps);
  return violation?.breach.property === property ? { run, violation } : failure;
}

/** Gives one actor after another its inputs of a run again, and returns whether each program does the same as before. */
export async function isRepeatable(
  players: Players,
  { run: { steps, settings }, violation }: Failure | Played,
): Promise<boolean> {
  const { cluster, programs } = settings;
  players.beginRun(cluster);
  const isSame = (player: Player, step: Step) => {
    const hasFailed = violation?.finding !== undefined && step === steps.at(-1);
    try {
      const { send, log = null } = player(step.event);
      return !hasFailed && isSameJson([send, log], [step.send, step.log ?? null]);
    } catch (error) {
      if (error instanceof ProgramError) return hasFailed;
      throw error;
    }
  };
  for (const self of cluster.selves) {
    const program = programs.get(self.id);
    if (!program) continue;
    const player = createProgramPlayer(players, program, self);
    for (const step of steps.filter(({ actor }) => actor === self.id)) {
      if (!isSame(player, step)) return false;
      // The last step may be a hang, which uses up the time that is left.
      if (step !== steps.at(-1)) await players.pause?.();
    }
  }
  return true;
}

/** Returns the cluster and the programs of a run, under the unusual labels with the given index if there is one. */
export function settle(
  usual: Cluster,
  programs: RunSettings['programs'],
  labelSet: number | undefined,
  limits = findLimits([...programs.values()]),
): Pick<RunSettings, 'cluster' | 'programs' | 'labels' | 'origin' | 'maxInteger'> {
  const { maxInteger = Infinity } = limits;
  const labels =
    labelSet === undefined
      ? undefined
      : createLabelSets({ ...usual, values: [], highestRound: 1 }, false, limits)[labelSet];
  const origin = { selves: usual.selves, ...(labels && { labelSet }) } as unknown as RunSettings['origin'];
  if (!labels) return { cluster: usual, programs, origin, maxInteger };
  return {
    cluster: toCluster(relabel(usual.selves, labels)),
    programs: new Map([...programs].map(([id, program]) => [relabel(id, labels), program])),
    labels,
    origin,
    maxInteger,
  };
}

/** Returns the settings of a run that draws nothing, in the cluster that has the given bounds unless the user fixes others. */
export function settleWithoutChoices(options: RunOptions, defaults: FixedBounds): RunSettings {
  const cluster = chooseCluster(new Choices([]), { ...options, fixed: { ...defaults, ...options.fixed } });
  return {
    ...settle(cluster, options.assignPrograms(cluster), /* labelSet */ undefined),
    properties: options.properties,
    hasCrashes: options.fixed.crashes !== 0,
    hasNacks: options.fixed.nacks !== false,
  };
}

/**
 * Takes a new run up to its end or its first violation.
 *
 * @param connected the actors that must make progress after the steps, or undefined if the run ends with them
 */
export async function execute(
  players: Players,
  settings: RunSettings,
  takeSteps: (run: PortRun) => void | Promise<void>,
  connected?: readonly string[],
): Promise<Played> {
  const run = new PortRun(settings, players);
  try {
    await takeSteps(run);
    const testsProgress = run.isSelected(PROGRESS_PROPERTY) && !run.ledger.membership.changesAfter;
    if (connected && testsProgress) await recover(run, connected);
    return { run };
  } catch (error) {
    if (error instanceof Violation) return { run, violation: error };
    throw error;
  }
}

export const replaySteps = (
  players: Players,
  settings: RunSettings,
  steps: readonly Step[],
  connected: readonly string[] | undefined,
): Promise<Played> => execute(players, settings, (run) => repeatSteps(run, steps), connected);

/** Takes the steps of a failure again, or some of them. */
export const replayFailure = (
  players: Players,
  failure: Failure,
  steps = listOwnSteps(failure),
  settings = failure.run.settings,
): Promise<Played> =>
  replaySteps(players, settings, steps, isStall(failure) ? failure.run.recovery?.connected : undefined);

const isStall = ({ violation }: Failure) => violation.breach.property === PROGRESS_PROPERTY;

/** Returns the steps that may be left out. The steps after the end of the faults are what makes a stall a violation. */
const listOwnSteps = (failure: Failure): readonly Step[] =>
  failure.run.steps.slice(0, isStall(failure) ? failure.run.recovery?.after : undefined);
