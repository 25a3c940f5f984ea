/**
 * A state machine that runs a user's code. The runtime knows neither how long that code takes, nor whether it stays the
 * same between two starts.
 */
export interface UserMachine {
  /**
   * Called before each step of the replica. Once `isTurnOver` returns true, the machine may throw `StepInterrupted`.
   * The replica's rules are pure, so the step then has not happened. The runtime repeats the step in a later turn, and
   * the machine continues where it has stopped.
   */
  beginStep(isTurnOver: () => boolean, isRepeated: boolean): void;
}

export class StepInterrupted extends Error {}
