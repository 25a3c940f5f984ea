import type { Report } from '../report/report.ts';

type CodePathCount = NonNullable<Report['paths']>[number];

/**
 * Counts the expanded states by the code path that expanded them, the kernel or TypeScript. The counts reveal
 * when a search leaves the fast path.
 */
export class CodePathCounter {
  private readonly paths: CodePathCount[] = [];

  /**
   * Adds expanded states to the counts.
   *
   * @param reason why the kernel did not expand the states, or undefined if it did
   */
  addStates(states: number, threads: number, reason?: string): void {
    if (states === 0) return;
    for (let index = 0; index < this.paths.length; index++) {
      const existing = this.paths[index]!;
      if (existing.reason !== reason || existing.threads !== threads) continue;
      existing.states += states;
      return;
    }
    if (reason === undefined) this.paths.push({ path: 'kernel', threads, states });
    else this.paths.push({ path: 'typescript', threads, states, reason });
  }

  clear(): void {
    this.paths.length = 0;
  }

  /** A copy of the counts, with the most used code path first. */
  get counts(): CodePathCount[] {
    return this.paths.map((path) => ({ ...path })).sort((a, b) => b.states - a.states);
  }
}
