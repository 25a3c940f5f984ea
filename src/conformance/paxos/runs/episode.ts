/** Plays the large run with a given number, and shortens the run if it ends in a violation. */
import { isSameJson, RandomStream, shrink } from '../../../../model-check/internal.ts';
import {
  Choices,
  type Move,
  NUMBER_LIMIT,
  NUMBERS_PER_MOVE,
} from '../../../../spec/verification/random/choices.ts';
import { playMoves } from '../../../../spec/verification/random/run.ts';
import { PROGRESS_PROPERTY } from '../setup/progress-goal.ts';
import { type Cluster, type ClusterOptions, chooseCluster } from './cluster.ts';
import { Moves } from './moves.ts';
import type { Processes } from './processes.ts';
import { recover } from './recovery.ts';
import { PortRun, type RunSettings, Violation } from './run.ts';
import { listSent, type Step } from './step.ts';

export interface EpisodeOptions extends ClusterOptions, Pick<RunSettings, 'properties'> {
  assignPrograms(cluster: Cluster): RunSettings['programs'];
}

export interface Played {
  readonly run: PortRun;
  readonly violation?: Violation;
}
export type Failure = Required<Played>;

const SEED = 1;
/** Little happens in single-decree Paxos once a value is chosen, so its runs are shorter. */
const MOVE_COUNTS = { paxos: [2, 4, 6, 8, 12], log: [4, 8, 8, 12, 16, 24] };

export class Episode {
  private readonly settings: RunSettings;
  private readonly allowsAnyValue: boolean;
  private readonly actionChoices: Move;
  private readonly recoveryChoices: Move;
  private readonly moves: readonly Move[];

  constructor(number: number, options: EpisodeOptions) {
    const random = new RandomStream(SEED, number);
    const drawMove = () => Array.from({ length: NUMBERS_PER_MOVE }, () => random.nextIntBelow(NUMBER_LIMIT));
    const cluster = chooseCluster(new Choices(drawMove()), options);
    this.settings = {
      cluster,
      programs: options.assignPrograms(cluster),
      properties: options.properties,
      hasCrashes: options.fixed.crashes !== 0,
      hasNacks: options.fixed.nacks ?? random.nextChance(0.75),
    };
    this.allowsAnyValue = options.learners === 0;
    this.actionChoices = drawMove();
    this.recoveryChoices = drawMove();
    this.moves = Array.from(
      { length: random.pick(MOVE_COUNTS[options.isLog ? 'log' : 'paxos']) as number },
      drawMove,
    );
  }

  play(processes: Processes, moves = this.moves): Played {
    return this.execute(processes, /* recovers */ true, (run) => {
      playMoves(moves, new Moves(run, this.allowsAnyValue).chooseActions(new Choices(this.actionChoices)));
    });
  }

  /** Takes the steps of a failure again, or some of them. */
  replay(processes: Processes, failure: Failure, steps = listOwnSteps(failure)): Played {
    return this.execute(processes, isStall(failure), (run) => repeatSteps(run, steps));
  }

  /** Leaves out whole moves first, and then single steps. */
  async shorten(
    processes: Processes,
    failure: Failure,
    shouldStop: () => Promise<boolean>,
  ): Promise<Failure> {
    const { property } = failure.violation.breach;
    const failsAlike = (played: Played): played is Failure => played.violation?.breach.property === property;
    const fewerMoves = await shrink(
      { ...failure, moves: this.moves.map((numbers) => ({ actor: '', isIdle: false, numbers })) },
      (moves) => {
        const played = this.play(
          processes,
          moves.map(({ numbers }) => numbers),
        );
        return failsAlike(played) ? { ...played, moves: [...moves] } : undefined;
      },
      shouldStop,
    );
    const withSteps = (each: Failure) => ({
      ...each,
      moves: listOwnSteps(each).map((step) => ({ ...step, isIdle: false })),
    });
    return await shrink(
      withSteps(fewerMoves),
      (steps) => {
        const played = this.replay(processes, failure, steps);
        return failsAlike(played) ? withSteps(played) : undefined;
      },
      shouldStop,
    );
  }

  private execute(processes: Processes, recovers: boolean, takeFaults: (run: PortRun) => void): Played {
    const run = new PortRun(this.settings, processes);
    try {
      takeFaults(run);
      if (recovers && run.isSelected(PROGRESS_PROPERTY)) recover(run, new Choices(this.recoveryChoices));
      return { run };
    } catch (error) {
      if (error instanceof Violation) return { run, violation: error };
      throw error;
    }
  }
}

const isStall = ({ violation }: Failure) => violation.breach.property === PROGRESS_PROPERTY;

/** Returns the steps that may be left out. The steps after the end of the faults are what makes a stall a violation. */
const listOwnSteps = (failure: Failure): readonly Step[] =>
  failure.run.steps.slice(0, isStall(failure) ? failure.run.recovery?.after : undefined);

/** Delivers, in place of each message, what its step sends now: without earlier steps, rounds and slots are lower. */
function repeatSteps(run: PortRun, steps: readonly Step[]): void {
  const counterparts = new Map<unknown, Step['send'][number] | undefined>();
  for (const { actor, event, send } of steps) {
    if (event.type === 'receive') {
      const message =
        counterparts.get(event.message) ??
        listSent(run.steps).find((each) => isSameJson(each, event.message));
      if (!message?.to.includes(actor)) continue;
      run.deliver(message, actor);
    } else run.trigger(actor, event);
    const sentNow = run.steps.at(-1)?.send ?? [];
    for (const [index, message] of send.entries())
      counterparts.set(message, sentNow.find((each) => isSameJson(each, message)) ?? sentNow[index]);
  }
}
