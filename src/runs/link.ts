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
  readonly run?: string;
  /** The name of a coverage goal to reach, or of a property to violate, by a shortest run. */
  readonly goal?: string;
}

/** Encodes a link as the fragment of a URL, which is the part after the #. */
export function formatLink({ check, run, goal }: Link): string {
  const { system, configuration = {}, mutant } = check;
  const params = new URLSearchParams({ system });
  if (mutant !== undefined) params.set('mutant', mutant);
  for (const [name, value] of Object.entries(configuration)) params.set(name, JSON.stringify(value));
  if (goal !== undefined) params.set('goal', goal);
  if (run) params.set('run', run);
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

  // Every parameter other than these four is a setting of the configuration.
  const {
    system = 'paxos',
    mutant,
    run,
    goal,
    ...settings
  } = Object.fromEntries(new URLSearchParams(fragment));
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
    ...withoutUndefined({ run, goal }),
  };
}
