import { shellQuote } from '../shell-quote.ts';

/** A check that a page requests: the system, the bounds that differ from its defaults, and a mutant, if any. */
export interface Question {
  /** A name that the command line knows, or the path of a module of the checkout. */
  readonly system: string;
  readonly configuration?: Readonly<Record<string, unknown>>;
  readonly mutant?: string;
  /** These properties only. */
  readonly properties?: readonly string[];
  /** A coverage goal to be reached, or a property to be broken, in place of the properties: the search is for a shortest path to it. */
  readonly goal?: string;
}

/** The same check as a command line. Its words may come from a link that somebody else has made: each is quoted for a shell. */
export function commandFor({ system, configuration = {}, mutant, properties = [] }: Question): string {
  const flags = Object.entries(configuration).map(([name, value]) => {
    const flag = shellQuote(`--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`);
    if (value === true) return flag;
    // Quorums come from a file.
    if (isObject(value)) return `${flag} <(echo ${shellQuote(JSON.stringify(value))})`;
    return `${flag} ${shellQuote(String(value))}`;
  });
  return [
    `synod check ${shellQuote(system)}`,
    ...flags,
    ...(mutant === undefined ? [] : [`--mutant ${shellQuote(mutant)}`]),
    ...properties.map((name) => `--property ${shellQuote(name)}`),
  ].join(' ');
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
