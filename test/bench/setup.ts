/** What all measurements of one run share. */
export interface Setup {
  readonly id: string;
  readonly times: number;
  readonly hasSpin: boolean;
  /** The paths of the program that measures a process, of the built package, and of its command. */
  readonly timer: string;
  readonly folder: string;
  readonly main: string;
  /** The Java class path of TLC, or undefined if TLC is not measured. */
  readonly classPath: string | undefined;
  /** The path of everystate's native program, or undefined if everystate is not measured. */
  readonly everystate: string | undefined;
}
