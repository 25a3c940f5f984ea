/**
 * Shows what happens inside the servers of a run. Each server gets a new process and exactly its steps, because the
 * processes of a check also try steps that the run does not take.
 */
import type { CounterexampleStep } from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../support/collections.ts';
import { isBreak } from '../programs/local-state.ts';
import type { Call } from '../programs/protocol.ts';
import { type JsonLine, ProgramError } from '../programs/protocol-client.ts';
import { type AnyServerEvent, LiveServer, NO_OUTPUT, type Output, withLiveServers } from './live-server.ts';
import type { WalkedPrograms } from './walks.ts';

export interface TracedStep {
  /** The messages as the server has written them. */
  readonly sent: readonly unknown[];
  /** The state that the server has reported before and after the step. */
  readonly changed: CounterexampleStep['changed'];
  readonly output: readonly string[];
}

export interface Trace {
  /** What the servers print while they start. */
  readonly start: readonly string[];
  /** An entry for each step, up to the first in which a server fails. */
  readonly steps: readonly TracedStep[];
}

export interface TraceOptions {
  /** Returns what the servers have printed since the last call. By default, that is their standard error. */
  readonly readOutput?: () => string;
}

/** The replay has already validated these responses. */
class TracedServer extends LiveServer<readonly unknown[]> {
  /** The messages in the latest response. */
  observed: readonly unknown[] = [];

  protected absorb(_: Call, line: JsonLine): Output {
    // This waits for what the server has written before its response.
    line.readStderr?.();
    this.observed = Object(line.value).send ?? [];
    return NO_OUTPUT;
  }
}

export function traceServers(
  { commands, callOptions }: WalkedPrograms,
  names: readonly string[],
  steps: readonly CounterexampleStep[],
  { readOutput }: TraceOptions = {},
): Promise<Trace> {
  const stderr: string[] = [];
  const readLines = () => {
    const text = readOutput?.() ?? stderr.splice(0).join('');
    return text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/);
  };
  const programs = {
    commands,
    callOptions: { ...callOptions, onStderr: (text: string) => stderr.push(text) },
  };
  return withLiveServers(TracedServer, names, programs, async (servers) => {
    const start = readLines();
    const traced: TracedStep[] = [];
    for (const step of steps) {
      const { actor } = step;
      const event = step.event as unknown as AnyServerEvent;
      const server = servers.find(({ self }) => self.id === actor)!;
      const from = server.reported;
      const isCall = !isBreak(step) && event.type !== 'start';
      try {
        if (isCall) await server.take(event);
      } catch (error) {
        if (!(error instanceof ProgramError)) throw error;
        return { start, steps: [...traced, { sent: [], changed: [], output: readLines() }] };
      }
      const changed = [{ actor, field: '', ...withoutUndefined({ from, to: server.reported }) }];
      traced.push({
        sent: isCall ? server.observed : [],
        changed: changed as TracedStep['changed'],
        output: readLines(),
      });
    }
    return { start, steps: traced };
  });
}
