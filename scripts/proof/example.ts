/** Asks the solver for small inputs of an obligation, and prints them as JavaScript. */
import { type Paths, substitute } from './translator/paths.ts';
import {
  and,
  decodeText,
  encodeText,
  equals,
  findTexts,
  forAll,
  implies,
  or,
  type Term,
} from './translator/terms.ts';
import { fieldOf, type List, mapTerms, type Part, type Value } from './translator/values.ts';

/** The solver's value of each probe, which is a constant named `probe.N`. */
export type Probes = ReadonlyMap<string, string>;
type Print = (probes: Probes) => string;

const listSymbols = (term: Term): string[] =>
  term.match(/[^\s()]+/g)?.filter((name) => name !== 'true') ?? [];

export class Example {
  /** The definitions and assertions to add to those of the obligation. */
  readonly lines: string[] = [];
  /** Prints one input on each line. A field that the obligation does not mention is left out. */
  readonly print: Print;
  private readonly paths: Paths;
  private readonly maxElements: number;
  private readonly mentioned: Set<string>;
  private readonly literals: readonly (readonly [text: string, probe: string])[];
  private readonly hasLengths: boolean;
  private readonly otherStrings: string[] = [];

  constructor(paths: Paths, inputs: Readonly<Record<string, Value>>, script: string, maxElements: number) {
    this.paths = paths;
    this.maxElements = maxElements;
    this.mentioned = new Set(listSymbols(script));
    this.literals = findTexts(script).map((text) => [text, this.probe(encodeText(text))]);
    this.hasLengths = script.includes('(text-length ');
    this.assertPositiveSettings(inputs['context']);
    const printers = Object.entries(inputs).map(([name, value]) => [name, this.describe(value)] as const);
    this.print = (probes) => printers.map(([name, print]) => `${name}: ${print(probes)}`).join('\n');
  }

  /** Most claims hold for any `window` and `changesAfter`, but an example should show settings that occur. */
  private assertPositiveSettings(context: Value | undefined): void {
    if (context?.kind !== 'object') return;
    for (const setting of context.fields.values())
      if (setting.kind === 'number') this.lines.push(`(assert (>= ${setting.term} 1))`);
  }

  private probe(term: Term, sort = 'Int'): string {
    const name = `probe.${this.lines.length}`;
    this.lines.push(`(declare-const ${name} ${sort}) (assert (= ${name} ${term}))`);
    return name;
  }

  private isMentioned(value: Value): boolean {
    const terms: Term[] = [];
    mapTerms(value, (term) => `${terms.push(term)}`);
    return listSymbols(terms.join(' ')).some(
      (name) => this.mentioned.has(name) || decodeText(name) !== undefined,
    );
  }

  private describe(value: Value): Print {
    switch (value.kind) {
      case 'boolean':
      case 'number': {
        const probe = this.probe(value.term, value.kind === 'number' ? 'Int' : 'Bool');
        // No schema has a minimum above 1.
        if (value.isNatural) this.lines.push(`(assert (>= ${probe} 1))`);
        return (probes) => `${probes.get(probe)}`;
      }
      case 'string':
        return this.describeString(value.term);
      case 'either': {
        const [probe, yes, no] = [
          this.probe(value.condition, 'Bool'),
          this.describe(value.yes),
          this.describe(value.no),
        ];
        return (probes) => (probes.get(probe) === 'true' ? yes : no)(probes);
      }
      case 'object': {
        const fields = [...value.fields].filter(([, field]) => this.isMentioned(field));
        const printers = fields.map(([name, field]) => [name, this.describe(field)] as const);
        return (probes) => `{ ${printers.map(([name, print]) => `${name}: ${print(probes)}`).join(', ')} }`;
      }
      case 'list': {
        const print = this.describeElements(value, (element) => this.describe(element));
        return (probes) => `[${print(probes)}]`;
      }
      case 'dictionary': {
        const print = this.describeElements(value.entries, (entry) => {
          const [key, inner] = [this.describe(fieldOf(entry, 'key')), this.describe(fieldOf(entry, 'value'))];
          return (probes) => `${key(probes)}: ${inner(probes)}`;
        });
        return (probes) => `{${print(probes)}}`;
      }
      default:
        return () => value.kind;
    }
  }

  /** A string that is no literal gets a name such as `s1`, since the solver knows only how it compares. */
  private describeString(term: Term): Print {
    const literal = decodeText(term);
    if (literal !== undefined) return () => JSON.stringify(literal);
    const [probe, length] = [this.probe(term), this.hasLengths && this.probe(`(text-length ${term})`)];
    if (length) this.lines.push(`(assert (>= ${length} 0))`);
    return (probes) => {
      const rank = `${probes.get(probe)}`;
      const [text] = this.literals.find(([, other]) => probes.get(other) === rank) ?? [];
      if (text !== undefined) return JSON.stringify(text);
      if (!this.otherStrings.includes(rank)) this.otherStrings.push(rank);
      return `s${this.otherStrings.indexOf(rank) + 1}${length ? ` (length ${probes.get(length)})` : ''}`;
    };
  }

  private describeElements({ parts }: List, describe: (element: Value) => Print): Print {
    const elements = parts.flatMap((part) => this.limit(part));
    const printers = elements.map(
      ({ guard, element }) => [this.probe(guard, 'Bool'), describe(element)] as const,
    );
    return (probes) => {
      const present = printers.filter(([guard]) => probes.get(guard) === 'true');
      return [...new Set(present.map(([, print]) => print(probes)))].join(', ');
    };
  }

  /** Asserts that a part has only a few elements, and returns them. */
  private limit(part: Part): Part[] {
    const { variables, guard } = part;
    const places = Array.from({ length: this.maxElements }, () =>
      variables.map(({ name, sort }) => this.paths.createUnknown(name, sort)),
    );
    for (const name of places.flat()) this.mentioned.add(name);
    const isAt = (place: readonly Term[]) =>
      and(...variables.map(({ name }, index) => equals(name, place[index] as Term)));
    this.lines.push(`(assert ${forAll(variables, implies(guard, or(...places.map(isAt))))})`);
    return places.map((place) => substitute(part, place));
  }
}
