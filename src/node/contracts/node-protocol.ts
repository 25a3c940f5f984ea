/** The versions of the protocol between nodes. docs/upgrades.md lists what each version has added. */

/** The latest version, which this release speaks. */
export const PROTOCOL = 6;
/**
 * The latest version that has added commands to the replicated log (`sinceProtocol` of the store's commands). Only this
 * version is ever recorded in the log, so a later version that adds no command can be rolled back.
 */
export const COMMAND_PROTOCOL = 4;
/** The first version in which nodes send pulses and digests. */
export const PULSE_PROTOCOL = 5;
/** The first version in which nodes send probes. */
export const PROBE_PROTOCOL = 6;
/** The oldest version, which this release still speaks with old peers. */
export const FIRST_PROTOCOL = 1;

/** Thrown if the replicated log or a snapshot holds something that only a later release understands. */
export class UnsupportedVersion extends Error {
  override name = 'UnsupportedVersion';
}

/**
 * Checks that this release speaks the protocol version that the cluster requires.
 *
 * @throws UnsupportedVersion if the required version is too new
 */
export function checkProtocol(required: number): void {
  if (required > PROTOCOL)
    throw new UnsupportedVersion(
      `the cluster requires protocol ${required}, but this version speaks protocol ${PROTOCOL}: start a later version of synod`,
    );
}
