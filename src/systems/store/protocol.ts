/** The versions of the protocol between nodes. docs/upgrades.md lists what each has added. */

/**
 * The current version. A release that adds commands to the log raises it, so that nodes know which commands
 * their peers execute (`since` in commands.ts).
 */
export const PROTOCOL = 4;
export const FIRST_PROTOCOL = 1;
/** The version that added leases and watches to the state. */
export const LEASE_PROTOCOL = 3;
/** The version that added the lease clock. */
export const LEASE_CLOCK_PROTOCOL = 4;

/** The log or a snapshot holds something that only a later version understands. */
export class UnsupportedVersion extends Error {
  override name = 'UnsupportedVersion';
}

/** @throws UnsupportedVersion if this version does not speak the protocol that the cluster requires */
export function checkProtocol(required: number): void {
  if (required > PROTOCOL)
    throw new UnsupportedVersion(
      `the cluster requires protocol ${required}, but this version speaks protocol ${PROTOCOL}: start a later one`,
    );
}
