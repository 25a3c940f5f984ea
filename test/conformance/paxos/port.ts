/** Runs test/fixtures/programs/port.py, an independent port with switchable mistakes, on test vectors. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from '../../cli/run.ts';

interface PortResults {
  readonly vectors: number;
  /** The first failure of the correct port. */
  readonly correct: string | null;
  /** The first failure with each mistake. */
  readonly mistakes: Record<string, string | null>;
}

export function runPortOnVectors(folder: string, mistakes: readonly string[]): PortResults {
  const runner = join(root, 'test/fixtures/programs/port_vectors.py');
  return JSON.parse(execFileSync('python3', ['-B', runner, folder, ...mistakes], { encoding: 'utf8' }));
}
