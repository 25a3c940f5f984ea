import type { Warning } from '../../../model-check/internal.ts';
import type { HelloResponse } from './protocol.ts';

export interface StartedProgram {
  readonly options: { readonly command: string };
  readonly hello: HelloResponse;
}

/** @param crashable the programs that a check would crash */
export function warnOfNoRestart(crashable: readonly StartedProgram[] = []): Warning[] {
  return crashable
    .filter(({ hello }) => !hello.restart)
    .map(
      ({ options: { command } }): Warning => ({
        name: 'no-restart',
        text: `${command} does not answer hello with "restart":true, so what it writes to disk is not checked`,
      }),
    );
}
