import { quoteForPosix } from '../support/shell-quote.ts';

/**
 * Describes a check. It comes from a page of the documentation site, or from a link to the explorer, the page
 * on which a user steps through runs.
 */
export interface CheckSpec {
  /** A system name that the command line knows, or the path of a module in the repository. */
  readonly system: string;
  /** The settings that differ from the system's defaults. */
  readonly configuration?: Readonly<Record<string, unknown>>;
  readonly mutant?: string;
  /** The names of the properties to check; all by default. */
  readonly properties?: readonly string[];
  /**
   * The name of a coverage goal to reach, or of a property to violate. If it is set, the check searches for a
   * shortest run to that goal instead of checking the properties.
   */
  readonly goal?: string;
}

/**
 * Returns the `synod check` command line that runs a check. It ignores `goal`. Every argument is quoted for
 * a POSIX shell, as in the rest of the manual. An argument may come from a link that somebody else has made.
 */
export function formatCheckCommand({
  system,
  configuration = {},
  mutant,
  properties = [],
}: CheckSpec): string {
  const flags = Object.entries(configuration).map(([name, value]) => {
    // Convert the setting's name from camelCase to kebab-case.
    const flag = quoteForPosix(`--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`);
    if (value === true) return flag;
    // The only setting that is an object is a quorum system. Its flag takes a file, which the shell's
    // `<(...)` provides.
    if (isNonArrayObject(value)) return `${flag} <(echo ${quoteForPosix(JSON.stringify(value))})`;
    return `${flag} ${quoteForPosix(String(value))}`;
  });
  return [
    `synod check ${quoteForPosix(system)}`,
    ...flags,
    ...(mutant === undefined ? [] : [`--mutant ${quoteForPosix(mutant)}`]),
    ...properties.map((name) => `--property ${quoteForPosix(name)}`),
  ].join(' ');
}

function isNonArrayObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
