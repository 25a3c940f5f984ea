/** Whether the suite notices an edit of the specification. */
import { type Report, searchSystem } from '../../model-check/internal.ts';
import { findUnexpectedResults, SUITE_SEARCH_LIMITS, type SuiteEntry } from '../../src/suite/entry.ts';
import type { AnySystem } from '../../src/systems/registry.ts';
import { type Behaviour, behavesAs, recorded } from './behaviour.ts';
import type { Edit } from './edits.ts';
import { findBrokenLemma } from './lemmas.ts';
import { editedSystems } from './load.ts';
import { runsRulesOf } from './rules.ts';

export interface Judgement {
  /** What is wrong, in the words of the suite; undefined if it finds nothing. */
  readonly wrong?: string;
  /** The configuration in which it is wrong. */
  readonly entry?: SuiteEntry;
  /** In how many configurations the actors do something else than before. */
  readonly different: number;
}

/** A configuration in which all is well. */
export interface Sound {
  readonly entry: SuiteEntry;
  readonly states: number;
  readonly behaviour: Behaviour;
}

type Systems = ReturnType<typeof editedSystems>;

const build = (systems: Systems, { system, configuration }: SuiteEntry): AnySystem => {
  const found = systems.find(({ name }) => name === system);
  if (!found) throw new Error(`${system}: no such system`);
  return found.build(configuration);
};

/** What the actors of the specification as it is do in a configuration of the suite. */
export async function record(entry: SuiteEntry): Promise<Sound> {
  const { system, behaviour } = recorded(build(editedSystems(), entry));
  const { distinctStates: states } = await searchSystem(system, { symmetry: entry.symmetry ?? false });
  return { entry, states, behaviour };
}

/** An edit that multiplies the states of a system by more than this, plus a margin, is tried in the other configurations first. */
const GROWN = { times: 4, more: 1000 };

/** What the suite says of a system that was edited; null if it has more than `maxStates` states, and nothing is wrong with those. */
async function suiteSays(
  system: AnySystem,
  entry: SuiteEntry,
  maxStates?: number,
): Promise<string | undefined | null> {
  const limits = maxStates === undefined ? SUITE_SEARCH_LIMITS : { ...SUITE_SEARCH_LIMITS, maxStates };
  let report: Report;
  try {
    report = await searchSystem(system, { symmetry: entry.symmetry ?? false, ...limits, enough: () => true });
  } catch (error) {
    return `error: ${(error as Error).message.split('\n')[0]}`;
  }
  const violated = report.properties.find(({ verdict }) => verdict === 'violated');
  if (violated) return `${violated.name} is violated in ${violated.length} steps`;
  return report.stopped !== null && maxStates !== undefined ? null : findUnexpectedResults(entry, report)[0];
}

/** Tries the lemmas, and then the configurations one after the other, until something is wrong. */
export async function judge(edit: Edit, sound: readonly Sound[]): Promise<Judgement> {
  const broken = await findBrokenLemma(edit).catch((error: Error) => error);
  if (broken instanceof Error) return { wrong: `error: ${broken.message}`, different: 0 };
  if (broken) return { wrong: `${broken.lemma}: ${broken.wrong}`, different: 0 };
  return await judgeInConfigurations(edit, sound);
}

export async function judgeInConfigurations(edit: Edit, sound: readonly Sound[]): Promise<Judgement> {
  let different = 0;
  const grown: [AnySystem, SuiteEntry][] = [];
  const systems = attempt(() => editedSystems(edit));
  if (systems instanceof Error) return { wrong: `error: ${systems.message}`, different };
  for (const { entry, states, behaviour } of sound) {
    if (!runsRulesOf(entry.system, edit.file)) continue;
    const system = attempt(() => build(systems, entry));
    if (system instanceof Error) return { wrong: `error: ${system.message}`, entry, different };
    if (behavesAs(behaviour, system)) continue;
    different += 1;
    const wrong = await suiteSays(system, entry, GROWN.times * states + GROWN.more);
    if (wrong === null) grown.push([system, entry]);
    else if (wrong !== undefined) return { wrong, entry, different };
  }
  for (const [system, entry] of grown) {
    const wrong = await suiteSays(system, entry);
    if (wrong) return { wrong, entry, different };
  }
  return { different };
}

function attempt<T>(make: () => T): T | Error {
  try {
    return make();
  } catch (error) {
    return error as Error;
  }
}
