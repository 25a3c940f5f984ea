/** A bound or a feature that a configuration names, but that its search does not cover. */
export interface Unreached {
  readonly part: string;
  /** The options with which a search covers that part. */
  readonly needs: string;
}

export const describeUnreached = ({ part, needs }: Unreached): string => `${part} (needs ${needs})`;

/** Returns the lines for a system's `covers`. */
export const listNotChecked = (parts: readonly Unreached[]): string[] =>
  parts.map((part) => `not checked: ${describeUnreached(part)}`);
