import { join } from 'node:path';
import { createServer as createLogServer } from '../../../examples/typescript-servers/multi-paxos-wrapper.ts';
import { createServer as createRaftServer } from '../../../examples/typescript-servers/raft-wrapper.ts';
import { assertMultiPaxosSample, assertRaftSample, type SimulationReport } from '../../../src/index.ts';
import { root } from '../../cli/run.ts';

// biome-ignore lint/suspicious/noExplicitAny: the tests change calls and responses at will
export type Respond = (call: any) => any;

export const KINDS = [
  { system: 'multi-paxos', assertSample: assertMultiPaxosSample, createServer: createLogServer },
  { system: 'raft', assertSample: assertRaftSample, createServer: createRaftServer },
] as {
  system: string;
  assertSample(server: string | (() => Respond), options?: object): Promise<SimulationReport>;
  createServer(mistake?: string): Respond;
}[];

/** Returns the command that runs an example as a process. */
export const asProgram = (system: string, mistake = '') =>
  `node --import '${join(root, 'register.mjs')}' '${join(root, 'examples/typescript-servers/main.ts')}' ${system} ${mistake}`;

export const failureOf = (sample: Promise<unknown>): Promise<Error & { report: SimulationReport }> =>
  sample.then(
    () => Promise.reject(new Error('the sample has passed')),
    (error) => error,
  );

/** Returns a server whose responses to steps go through `change`. */
export const changeSteps =
  (
    createServer: () => Respond,
    change: (response: ReturnType<Respond>, event: ReturnType<Respond>) => unknown,
  ) =>
  () => {
    const respond = createServer();
    return async (call: Parameters<Respond>[0]) => {
      const response = await respond(call);
      return call.type === 'step' ? change(response, call.event) : response;
    };
  };
