/**
 * Weighs the timers of a swarm walk. A *timeout*, such as that of an election or a heartbeat, must be rare, or nothing
 * would ever be decided. *Work*, such as a pending write or a batch, must usually be quick for the same reason.
 */
import type { RandomStream } from '../../../model-check/internal.ts';

/** Each timer draws its own weights. Those of a timeout are multiples of the walk's `timeoutWeight`. */
const TIMEOUT_FACTORS = [0.3, 1, 1, 3];
const WORK_WEIGHTS = [0.003, 0.1, 1, 1, 10, 10];
/** How many firings it takes to overturn the first guess about a timer. */
const GUESS_STRENGTH = 2;

export class SwarmTimer {
  readonly timeoutFactor: number;
  readonly workWeight: number;
  /** Positive for work. Firing work usually takes its timer away, whereas a timeout starts again. */
  private evidence: number;

  /** @param isWork true or false if that is known, and otherwise the first guess */
  constructor(random: RandomStream, isWork: boolean | 'likely' | 'unlikely') {
    this.timeoutFactor = random.pick(TIMEOUT_FACTORS)!;
    this.workWeight = random.pick(WORK_WEIGHTS)!;
    const strength = typeof isWork === 'boolean' ? Infinity : GUESS_STRENGTH;
    this.evidence = isWork === true || isWork === 'likely' ? strength : -strength;
  }

  get isWork(): boolean {
    return this.evidence > 0;
  }

  noteFiring(isStillListed: boolean): void {
    this.evidence += isStillListed ? -1 : 1;
  }
}
