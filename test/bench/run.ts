/** Runs the benchmark: compiles what is to be compiled, runs every process, and checks what each counted. */

import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { cpus, loadavg, arch as osArch, type as osType, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { Report } from '../../model-check/report/report.ts';
import { bundleAsPackage } from '../../scripts/bundle.ts';
import { findMissingSpinTool, tlcPath } from '../../scripts/cross-check-runs.ts';
import { InputError } from '../../src/support/input-error.ts';
import { buildSystem } from '../../src/systems/registry.ts';
import { exportSteps } from './export-steps.ts';
import {
  type Command,
  compileCost,
  compileLimit,
  compileSearch,
  compileSpin,
  compileStepsSearch,
  compileStepsSpin,
  type Measurement,
  measured,
  missingForCpp,
  timed,
  versions,
} from './native.ts';
import { measureQuestions } from './questions.ts';
import { type Cost, labelOf, type Row, type Run, type WalkTiming } from './results.ts';
import type { Measurements } from './select.ts';
import type { Setup } from './setup.ts';
import { argumentsOf, explorersOf, type Space } from './spaces.ts';
import { measureWalks } from './walks.ts';

/** One row of the benchmark, ready to be run as often as it is wanted. */
interface Task {
  readonly row: Omit<Row, 'costs'>;
  readonly times: number;
  readonly measure: () => Promise<Measurement>;
}

/**
 * Measures the spaces, the questions and the walks. Every row is a process of its own. All rows are run once before any is
 * run again, so that a change of load affects all rows alike.
 *
 * @param times how often each row is run; a large space once
 * @param say receives the progress, line by line
 * @throws Error if anything counts something else than it must
 */
export async function runBenchmark(
  { spaces, questions, walkSamples }: Measurements,
  times: number,
  say: (line: string) => void,
): Promise<Run> {
  // The probe of the compiler would count as other work on the machine.
  const before = load();
  const noCompiler = await missingForCpp();
  if (noCompiler) throw new InputError(noCompiler);
  const folder = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  try {
    const id = randomUUID();
    const noSpin = await findMissingSpinTool();
    const lacksTlcModel = questions.some((question) => 'tlc' in question && !question.tlc);
    const everystate = process.env['EVERYSTATE'] || undefined;
    const skipped = [
      ...(noSpin ? [`Spin: ${noSpin}`] : []),
      ...(tlcPath ? [] : ['TLC: the variable TLC is not set']),
      ...(tlcPath && lacksTlcModel ? ['TLC on Fast Paxos: the variable TLA_EXAMPLES is not set'] : []),
      ...(everystate ? [] : ['everystate: the variable EVERYSTATE is not set']),
    ];
    for (const what of skipped) say(`SKIPPED: ${what}`);
    const setup: Setup = {
      id,
      times,
      hasSpin: !noSpin,
      folder,
      classPath: tlcPath || undefined,
      everystate,
      timer: await compileCost(folder),
      main: await bundleAsPackage(folder),
    };
    const tasks: Task[] = [];
    for (const [at, space] of spaces.entries()) {
      say(`preparing ${space.name}`);
      tasks.push(...(await prepare(join(folder, `${at}`), space, setup)));
    }
    const rows = await measureAll(tasks, say);
    const timings = await measureQuestions(questions, setup, say);
    const walks: WalkTiming[] = [];
    for (const sample of walkSamples) walks.push(await measureWalks(sample, setup, say));
    const after = load();
    const machine = { ...describeMachine(), ...(await versions()) };
    const date = new Date().toISOString().slice(0, 10);
    return {
      format: 'synod-bench/2',
      id,
      date,
      machine,
      load: { before, after },
      skipped,
      rows,
      timings,
      walks,
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function measureAll(tasks: readonly Task[], say: (line: string) => void): Promise<Row[]> {
  const rows = tasks.map(({ row }) => ({ ...row, costs: [] as Cost[] }));
  for (let round = 0; tasks.some(({ times }) => round < times); round++) {
    for (const [at, { row, times, measure }] of tasks.entries()) {
      if (round >= times) continue;
      const measurement = await measure();
      expectCounts(row, measurement);
      rows[at]?.costs.push(measurement.cost);
      const { cpuSeconds, wallSeconds } = measurement.cost;
      say(
        `${round + 1}/${times}  ${row.space}: ${labelOf(row)}: ${cpuSeconds.toFixed(2)} s of processor, ${wallSeconds.toFixed(2)} s`,
      );
    }
  }
  return rows;
}

/** A benchmark of something else is a defect. */
export function expectCounts(row: Task['row'], { states, transitions }: Measurement): void {
  // At its limit, Synod may skip the last few states of a level, if they lead to no new one.
  const stoppedEarly = row.tool === 'synod' && row.depth !== undefined && transitions < row.transitions;
  // Spin counts a transition for each state at its depth limit.
  const expected = row.transitions + (row.tool === 'spin' ? (row.frontier ?? 0) : 0);
  if (states === row.states && (transitions === expected || stoppedEarly)) return;
  throw new Error(
    `${row.space}: ${labelOf(row)} counts ${states} states and ${transitions} transitions: expected ${row.states} and ${expected}`,
  );
}

async function prepare(folder: string, space: Space, setup: Setup): Promise<Task[]> {
  mkdirSync(folder);
  const { size, spin, search } = await referencesOf(folder, space);
  const compile = { spin, search, limit: () => compileLimit(folder, size) };
  const { name, level, compared } = space;
  const selection = argumentsOf(space, size);
  const times = space.large ? 1 : setup.times;
  const tasks: Task[] = [];
  for (const explorer of explorersOf(space)) {
    const { tool } = explorer;
    const row = {
      ...{ run: setup.id, space: name, arguments: selection.join(' '), level, compared },
      ...explorer,
      ...(tool === 'synod' && explorer.symmetry && 'orbits' in space ? space.orbits : size),
      represented: size.states,
    };
    if (tool === 'synod') tasks.push({ row, times, measure: () => bySynod(setup, selection, row) });
    else if (tool !== 'spin' || setup.hasSpin) {
      const started = performance.now();
      const command = await compile[tool]();
      const compiled = tool === 'spin' && { compileSeconds: (performance.now() - started) / 1000 };
      tasks.push({
        row: { ...row, ...compiled },
        times,
        measure: () => measured(setup.timer, tool, command),
      });
    }
  }
  return tasks;
}

/** The size of a space, and how to compile Spin's verifier and the C++ search for it. */
async function referencesOf(folder: string, space: Space) {
  if (space.level !== 'practical') {
    const { model, size } = space;
    return {
      size,
      spin: () => compileSpin(folder, model, size),
      search: () => compileSearch(folder, model, size),
    };
  }
  const recipe = { system: space.system, configuration: space.bounds, mutant: null };
  const steps = exportSteps(buildSystem(recipe, (path) => path.join('.')).system, space.enough);
  const search = await compileStepsSearch(folder, steps);
  return {
    size: { ...steps.size, bits: steps.bits },
    spin: () => compileStepsSpin(search, steps),
    search: async () => search,
  };
}

/** Runs the built command. Its orbits must stand for all states, and it must find no violation. */
async function bySynod({ timer, main }: Setup, selection: string[], row: Task['row']): Promise<Measurement> {
  const command: Command = [
    process.execPath,
    ...[main, 'check', ...selection, '--json', '--quiet'],
    ...['--workers', `${row.workers}`, '--symmetry', row.symmetry ? 'on' : 'off'],
    // The one property that the hand-written models check.
    ...(row.level === 'practical' ? [] : ['--property', 'agreement']),
  ];
  const { output, cost } = await timed(timer, command, row.depth === undefined ? 0 : 3);
  const { distinctStates: states, transitions, symmetry } = Report.parse(JSON.parse(output));
  if (symmetry && symmetry.represented !== row.represented)
    throw new Error(
      `${row.space}: the orbits stand for ${symmetry.represented} states: expected ${row.represented}`,
    );
  return { states, transitions, cost };
}

function load(): number {
  return Number((loadavg()[0] ?? 0).toFixed(2));
}

function describeMachine() {
  return {
    system: `${osType()} ${osArch()}`,
    processors: `${cpus().length} threads of ${cpus()[0]?.model.trim() ?? 'unknown'}`,
    memory: `${Math.round(totalmem() / 2 ** 30)} GiB`,
    node: process.version,
  };
}
