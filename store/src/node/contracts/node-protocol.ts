/** The version of the protocol between nodes. A peer with another version is refused. */
export const PROTOCOL = 6;

/** Describes a peer whose protocol is too old, with the step to take. */
export const describeOutdatedPeer = (peer: string): string =>
  `${peer} runs a release of Synod before 0.5.0, which cannot work next to this release: stop all nodes, and upgrade them together`;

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
