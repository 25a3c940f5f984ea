import { withoutUndefined } from '../support/collections.ts';
import { InputError, previewValue } from '../support/input-error.ts';
import type { CheckSpec } from './check-spec.ts';

/** The maximum number of characters in a link. A link with the longest list of quorums has about 50,000. */
const MAX_LINK_LENGTH = 200_000;

/**
 * The content of a link to the explorer, the web page on which a user steps through runs. A link names a
 * system, and may add a run to replay or a goal to reach.
 */
export interface Link {
  /** The system, its configuration and its mutant. */
  readonly check: CheckSpec;
  /**
   * A run, as `encodeRun` in stepping.ts writes it: the index of each chosen step, and a checksum, such as
   * `0.2.1_k3x9a`.
   */
  readonly run?: string | undefined;
  readonly claim?: Claim | undefined;
  /** The steps that the report of the run names as its cause. The explorer cannot confirm them. */
  readonly causes?: readonly Cause[] | undefined;
  /** The number of the selected step, where 0 stands for the initial state. By default, the last step is selected. */
  readonly step?: number | undefined;
  /** The name of a coverage goal to reach, or of a property to violate, by a shortest run. */
  readonly goal?: string | undefined;
}

/** Says that a run is a counterexample. For a property of whole runs, the steps alone do not show that. */
export interface Claim {
  readonly property: string;
  /** The number of final steps that repeat forever. */
  readonly repeated?: number | undefined;
}

export interface Cause {
  readonly step: number;
  readonly text: string;
}

/** Encodes a link as the fragment of a URL, which is the part after the #. */
export function formatLink({ check, run, claim, causes = [], step, goal }: Link): string {
  const { system, configuration = {}, mutant } = check;
  const params = new URLSearchParams({ system });
  if (mutant !== undefined) params.set('mutant', mutant);
  for (const [name, value] of Object.entries(configuration)) params.set(name, JSON.stringify(value));
  if (goal !== undefined) params.set('goal', goal);
  if (run) params.set('run', run);
  if (claim) params.set('violates', claim.property);
  if (claim?.repeated) params.set('repeated', String(claim.repeated));
  for (const cause of causes) params.append('cause', `${cause.step}:${cause.text}`);
  if (step !== undefined) params.set('step', String(step));
  return params.toString();
}

/**
 * Parses a fragment that `formatLink` has written. An empty fragment stands for Paxos with its defaults.
 *
 * @throws InputError if the value of a setting is not JSON, or if the fragment is too long
 */
export function parseLink(fragment: string): Link {
  if (fragment.length > MAX_LINK_LENGTH)
    throw new InputError(`this link has ${fragment.length} characters, but the limit is ${MAX_LINK_LENGTH}`);

  const params = new URLSearchParams(fragment);
  const causes = params.getAll('cause').map(parseCause);
  params.delete('cause');
  // Every parameter other than these is a setting of the configuration.
  const {
    system = 'paxos',
    mutant,
    run,
    goal,
    violates,
    repeated,
    step,
    ...settings
  } = Object.fromEntries(params);
  const configuration = Object.fromEntries(
    Object.entries(settings).map(([name, value]) => {
      try {
        return [name, JSON.parse(value)];
      } catch {
        throw new InputError(`${name}: ${previewValue(value)}: expected a number or a list of numbers`);
      }
    }),
  );
  return {
    check: {
      system,
      ...(mutant === undefined ? {} : { mutant }),
      ...(Object.keys(configuration).length === 0 ? {} : { configuration }),
    },
    ...withoutUndefined({ run, goal, step: parseCount('step', step) }),
    ...(causes.length === 0 ? {} : { causes }),
    ...(violates === undefined
      ? {}
      : { claim: { property: violates, repeated: parseCount('repeated', repeated) } }),
  };
}

function parseCause(parameter: string): Cause {
  const [, step, text] = /^(\d+):(.*)$/s.exec(parameter) ?? [];
  if (text === undefined)
    throw new InputError(
      `cause: ${previewValue(parameter)}: expected the number of a step, a colon and a text`,
    );
  return { step: Number(step), text };
}

function parseCount(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (!/^\d+$/.test(text)) throw new InputError(`${name}: ${previewValue(text)}: expected a whole number`);
  return Number(text);
}
