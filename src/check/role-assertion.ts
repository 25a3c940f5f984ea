/** Implements `assertRoles`, which src/index.ts loads on its first call. */
import { z } from 'zod';
import type { Report } from '../../model-check/internal.ts';
import { journal } from '../../spec/multi-paxos/model/journal.ts';
import {
  type AnyRoleFunctions,
  type FunctionsByRole,
  InProcessTransport,
  toFunctions,
} from '../conformance/paxos/in-process.ts';
import { checkPort, type PortOptions, planRoles, ROLES_BY_SYSTEM } from '../conformance/paxos/port.ts';
import { optionNameOf } from '../conformance/paxos/startup.ts';
import { checkPlan } from '../conformance/paxos/suite.ts';
import { DEFAULT_CALL_LIMITS } from '../conformance/programs/limits.ts';
import { withRemarks } from '../conformance/programs/plan/scope.ts';
import type { BuiltInRoleName } from '../conformance/programs/protocol.ts';
import { formatReportLines } from '../report/print.ts';
import { renderWithoutColors } from '../report/terminal.ts';
import { withoutUndefined } from '../support/collections.ts';
import { InputError, parseInput } from '../support/input-error.ts';
import { concludeCheck } from './check-system.ts';

const Options = z
  .strictObject({
    quick: z.boolean(),
    seed: z.int().min(0),
    walks: z.int().min(1),
    timeLimit: z.number().positive(),
    bounds: z.record(z.string(), z.unknown()),
  })
  .partial();

const System = z.enum(['paxos', 'multi-paxos']);

const NEEDS_PROCESS =
  'what only a separate process would show: memory outside the state that answers repeated calls alike, and a call that never returns';

const place = (...path: readonly PropertyKey[]) => ['assertRoles', ...path].join(': ');

export async function assertRoles(
  givenSystem: unknown,
  givenRoles: unknown,
  givenOptions: unknown,
): Promise<Report> {
  const system = parseInput(System, givenSystem, () => place('the system'));
  const roles = readRoles(system, givenRoles);
  const {
    quick = false,
    seed,
    walks,
    timeLimit,
    bounds = {},
  } = parseInput(Options, givenOptions, (path) => place(...path));
  const options: PortOptions = { system, bounds, isQuick: quick, isStrict: true };

  const thrown = new Map<string, unknown>();
  const onThrow = (text: string, error: unknown) => void (thrown.has(text) || thrown.set(text, error));
  const names = Object.keys(roles) as BuiltInRoleName[];
  const programs = {
    commands: Object.fromEntries(names.map((name) => [name, `your ${optionNameOf(name)}`])),
    callOptions: { ...DEFAULT_CALL_LIMITS, createTransport: () => new InProcessTransport(roles, onThrow) },
    sampling: withoutUndefined({ seed, walks }),
    checkOptions: { ...withoutUndefined({ timeLimit }), since: performance.now() },
  };
  const plan = planWithBounds(() => planRoles(programs.commands, options));
  /** Adds the stack of the exception that a text mentions. Vitest shows the source line of a `cause`. */
  const createFailure = (text: string) => {
    const [, cause] = [...thrown].findLast(([mention]) => text.includes(mention)) ?? [];
    return new Error([text, ...listOwnFrames(cause)].join('\n'), cause === undefined ? {} : { cause });
  };

  const result = await (names.length > 1
    ? checkPort(programs, options, ({ check }) => check())
    : checkPlan(plan, programs)
  ).catch((error: unknown) => {
    throw error instanceof InputError ? createFailure(place(error.message)) : error;
  });
  const report = withRemarks(concludeCheck(result.report, { strict: true }), 'notChecked', [NEEDS_PROCESS]);
  if (report.verdict === 'holds') return report;
  throw createFailure(formatReportLines(report, result.system).map(renderWithoutColors).join('\n'));
}

function planWithBounds<T>(plan: () => T): T {
  try {
    return plan();
  } catch (error) {
    if (error instanceof z.ZodError)
      throw new InputError(
        place('bounds', error.issues.map(({ path, message }) => [...path, message].join(': ')).join('; ')),
      );
    throw error;
  }
}

/** Returns the frames of an exception's stack that lie inside the role. */
function listOwnFrames(error: unknown): string[] {
  const lines = error instanceof Error ? (error.stack?.split('\n') ?? []) : [];
  const end = lines.findIndex((line) => line.includes(InProcessTransport.name));
  return lines.length > 0 ? ['', ...lines.slice(0, end === -1 ? undefined : end)] : [];
}

function readRoles(system: PortOptions['system'], given: unknown): FunctionsByRole {
  const names = ROLES_BY_SYSTEM[system].map(optionNameOf);
  const expected = `expected some of the roles ${names.join(', ')}`;
  const keys = Object.keys(Object(given));
  const unknown = keys.find((key) => !(names as string[]).includes(key));
  if (unknown !== undefined)
    throw new InputError(place(unknown, `${expected}, as the fields of the second argument`));
  if (keys.length === 0) throw new InputError(place('no role', expected));
  const played = ROLES_BY_SYSTEM[system].filter((role) => keys.includes(optionNameOf(role)));
  return Object.fromEntries(played.map((role) => [role, readRole(role, Object(given)[optionNameOf(role)])]));
}

function readRole(roleName: BuiltInRoleName, given: unknown): AnyRoleFunctions {
  const name = optionNameOf(roleName);
  const role = Object(name === 'replica' && typeof given === 'function' ? given(journal) : given);
  if (role.rules && role.durable) {
    if (name === 'replica' && role.initial?.machine !== journal.initial)
      throw new InputError(
        place(
          name,
          "expected a replica of the checker's state machine; pass a function of the machine, such as plainReplicaOf",
        ),
      );
    return toFunctions(role);
  }
  const functions = ['initial', 'step', 'restart', ...(name === 'replica' ? ['log'] : [])];
  const missing = functions.find((each) => typeof role[each] !== 'function');
  if (missing)
    throw new InputError(
      place(name, `${missing} is no function: expected a Role, or the functions ${functions.join(', ')}`),
    );
  return role;
}
