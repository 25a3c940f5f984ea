/**
 * Lets a table of planted mistakes call its JavaScript programs as functions. The checker sends and receives the same
 * lines as through pipes, but no process starts, and V8 optimizes a program's code only once.
 *
 * Such a program listens with `createInterface(…).on('line', …)`, and responds before its listener returns.
 */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { afterAll, beforeAll, expect } from 'vitest';
import { ChildProgram, type LineResponse } from '../src/conformance/programs/child.ts';
import { OutputLines } from '../src/conformance/programs/output-lines.ts';
import { withQuotedStderr } from '../src/conformance/programs/stderr.ts';
import { root } from './cli/run.ts';

type Exchange = (lines: readonly string[]) => LineResponse;
/** Runs the modules of a program anew, so that no variable is left from an earlier process. */
type Start = (args: readonly string[], env: object) => Exchange;

async function load(file: string): Promise<Start> {
  const bundle = await rolldown({ input: file, platform: 'node' });
  const [{ code }] = (await bundle.generate({ format: 'cjs' })).output;
  await bundle.close();
  const require = createRequire(file);
  const runModules = new Function('require', '__filename', 'process', 'console', code);

  return (args, env) => {
    const output = new OutputLines();
    const write = (text: string) => output.add(Buffer.from(text));
    let onLine: (line: string) => void;
    const input = { on: (_event: 'line', listener: typeof onLine) => (onLine = listener) };
    runModules(
      (id: string) => (id === 'node:readline' ? { createInterface: () => input } : require(id)),
      file,
      { argv: ['node', file, ...args], env, stdout: { write } },
      { log: (text: string) => write(`${text}\n`) },
    );
    expect(onLine!, `the listener of ${file}`).toBeTypeOf('function');
    return (lines) => {
      try {
        for (const line of lines) onLine(line);
        return { lines: output.ready.splice(0) };
      } catch (error) {
        const text = withQuotedStderr('ends (exit status 1)', String(error));
        return { lines: output.ready.splice(0), problem: { kind: 'death', text } };
      }
    };
  };
}

/** Splits a command of the form `NAME=value node FILE ARGUMENT…`, which may have single quotes. */
function parseCommand(command: string) {
  const words = (command.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ''));
  const variables = words.map((word) => /^([A-Z_]+)=(.*)$/s.exec(word)?.slice(1));
  const programIndex = variables.indexOf(undefined);
  const [, file = '', ...args] = words.slice(programIndex);
  return { file: resolve(root, file), args, env: Object.fromEntries(variables.slice(0, programIndex) as []) };
}

/** Returns a command that starts a process, even if its program is otherwise called as a function. */
export const asProcess = (command: string): string => `env ${command}`;

/**
 * Applies to the tests of the calling file, in this thread. Any other program is still a process.
 *
 * @returns a function that adds a program which a test has written
 */
export function callAsFunctions(...files: readonly string[]): (file: string) => Promise<void> {
  const { exchange } = ChildProgram.prototype;
  const starters = new Map<string, Start>();
  const running = new WeakMap<ChildProgram, Exchange>();
  const add = async (file: string) => void starters.set(file, await load(file));

  beforeAll(async () => {
    for (const file of files) await add(resolve(root, file));
    ChildProgram.prototype.exchange = function (lines, startsNewProcess) {
      if (startsNewProcess || !running.has(this)) {
        const { file, args, env } = parseCommand(this.command);
        const start = starters.get(file);
        if (!start) return exchange.call(this, lines, startsNewProcess);
        running.set(this, start(args, env));
      }
      return running.get(this)!(lines);
    };
  });
  afterAll(() => {
    ChildProgram.prototype.exchange = exchange;
  });
  return add;
}
