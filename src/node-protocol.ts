/** The versions of the protocol between nodes. docs/upgrades.md lists what each version has added. */

/**
 * The latest version, which this release speaks. A release that adds commands to the replicated log raises
 * the version, so that nodes know which commands their peers can execute (`sinceProtocol` of the store's commands).
 */
export const PROTOCOL = 4;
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
