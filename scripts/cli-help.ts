/** Reads the help that `synod ... --help` prints, and splits it into its parts. */
import { main } from '../src/cli/program.ts';

/** An option, an argument or a command, with its help text. */
export interface HelpItem {
  readonly term: string;
  readonly description: string;
}

export interface HelpList {
  /** The heading without its colon. */
  readonly heading: string;
  readonly items: readonly HelpItem[];
}

export interface Help {
  readonly usage: string;
  readonly description: string;
  readonly arguments: readonly HelpItem[];
  readonly options: readonly HelpList[];
  readonly commands: readonly HelpList[];
  /** The paragraphs after the lists, such as examples and exit statuses. */
  readonly notes: readonly string[];
}

/** In a terminal of this width, every item of the help takes one line. */
const TERMINAL_COLUMNS = 100_000;

const ITEM_PATTERN = /^ {2}(\S.*?) {2,}(\S.*)$/;

/** Matches an entry that only names several commands. */
const NAMES_PATTERN = /^ {2}[a-z]+(, [a-z]+)+$/;

/** Returns the help of a command, given the words after `synod`. */
export async function readHelp(words: readonly string[]): Promise<Help> {
  const { stdout } = process;
  const { write, isTTY, columns } = stdout;
  let text = '';
  const collect = (chunk: string) => {
    text += chunk;
    return true;
  };
  Object.assign(stdout, { write: collect, isTTY: true, columns: TERMINAL_COLUMNS });
  try {
    const status = await main([...words, '--help']);
    if (status !== 0) throw new Error(`synod ${words.join(' ')} --help exited with status ${status}`);
  } finally {
    Object.assign(stdout, { write, isTTY, columns });
  }
  return parseHelp(text);
}

function parseHelp(text: string): Help {
  const [usage = '', ...paragraphs] = text.trim().split(/\n{2,}/);
  const lists = paragraphs.map(parseList);
  const firstListIndex = lists.findIndex((list) => list !== undefined);
  const allLists = lists.filter((list) => list !== undefined);
  const hasOptions = ({ items }: HelpList) => items.every(({ term }) => term.startsWith('-'));
  const hasArguments = ({ heading }: HelpList) => heading === 'Arguments';
  return {
    usage: usage.replace(/^Usage: /, ''),
    description: paragraphs[0] ?? '',
    arguments: allLists.find(hasArguments)?.items ?? [],
    options: allLists.filter(hasOptions),
    commands: allLists.filter((list) => !hasOptions(list) && !hasArguments(list)),
    notes: paragraphs.filter((_, index) => index > firstListIndex && !lists[index]),
  };
}

/** Parses a heading with a list of items. Returns undefined for any other paragraph. */
function parseList(paragraph: string): HelpList | undefined {
  const [heading = '', ...lines] = paragraph.split('\n');
  if (!heading.endsWith(':')) return undefined;
  const [firstLine = ''] = lines;
  if (NAMES_PATTERN.test(firstLine)) {
    const names = firstLine.trim().split(', ');
    return { heading: heading.slice(0, -1), items: names.map((term) => ({ term, description: '' })) };
  }
  if (!lines.some((line) => ITEM_PATTERN.test(line))) return undefined;
  const items = lines.map((line) => {
    const [, term, description] = ITEM_PATTERN.exec(line) ?? [];
    if (!term || !description) throw new Error(`${heading} ${line.trim()}: expected a help text of one line`);
    return { term, description };
  });
  return { heading: heading.slice(0, -1), items };
}
