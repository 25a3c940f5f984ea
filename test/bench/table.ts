/** A run of the benchmark as Markdown, which is read in a terminal as well. */
import { best, labelOf, peak, type Row, type Run, spread } from './results.ts';

const whole = (value: number) => value.toLocaleString('en-US');
/** Three digits. */
const short = (value: number) => (value >= 100 ? value.toFixed(0) : value.toPrecision(3));
const mebibytes = (row: Row) => whole(Math.round(peak(row) / 2 ** 20));

/** What the run says of itself, in lines: the machine, the load, what is missing. */
export function preface({ date, machine, load, skipped, rows }: Run): string[] {
  const { system, processors, memory, node, compiler, spin } = machine;
  const times = Math.max(...rows.map(({ costs }) => costs.length));
  const own = Math.max(...rows.map(({ workers }) => workers ?? 1));
  const most = Math.max(...rows.filter(({ compared }) => compared).map(spread));
  const busy = load.before > 0.5 || load.after > own + 0.5;
  return [
    `- one run, ${date}: ${system}, ${processors}, ${memory}, Node ${node}${[compiler, spin].map((what) => (what ? `, ${what}` : '')).join('')}`,
    `- load ${load.before} when it began, ${load.after} when it ended${busy ? ': other work ran at the same time, so trust processor seconds and not wall seconds' : ''}`,
    `- the best of ${times === 1 ? 'one process' : `${times} processes`}${rows.some(({ costs }) => costs.length < times) ? ', of one where the space is large' : ''}${most > 0 ? `; the slowest took up to ${(most * 100).toFixed(0)} % more processor time` : ''}`,
    ...(rows.every(({ represented }) => represented < 100_000)
      ? ['- spaces so small that the figures say nothing of speed']
      : []),
    ...skipped.map((what) => `- SKIPPED: ${what}`),
  ];
}

/** All of a run: what it says of itself, the spaces that are compared, and the growth. */
export function document(run: Run): string {
  const compared = spacesOf(run.rows.filter((row) => row.compared));
  const growth = spacesOf(run.rows.filter((row) => row.level === 'lamport'));
  return [
    preface(run).join('\n'),
    table(comparison(compared)),
    compared.map(([row]) => definition(row as Row)).join('\n'),
    ...(growth.length > 1
      ? ['CPU s; peak MiB of `lamport-paxos` as its bounds grow:', table(growthTable(growth))]
      : []),
  ].join('\n\n');
}

/** A page with its tables regenerated: what stands between `<!-- run -->` and `<!-- end -->`. */
export function filled(page: string, run: Run): string {
  return page.replace(
    /(<!-- run -->\n)[\s\S]*?(<!-- end -->)/,
    (_all, begin, end) => `${begin}\n${document(run)}\n\n${end}`,
  );
}

/** The rows by space, spaces in the order in which they come. */
export function spacesOf(rows: readonly Row[]): Row[][] {
  const names = new Set(rows.map(({ space }) => space));
  return [...names].map((name) => rows.filter(({ space }) => space === name));
}

function definition({ space, arguments: selection, bits, depth }: Row): string {
  return `- ${space}: \`${selection}\`${depth ? `, to depth ${depth}` : ''}${bits ? `, ${bits} bits` : ''}`;
}

/** A column for each space, whose first row is that of Synod with one worker. */
function comparison(spaces: readonly Row[][]): string[][] {
  const line = (title: string, label: string, figure: (row: Row, synod: Row) => string) => [
    title,
    ...spaces.map((rows) => {
      const row = rows.find((each) => labelOf(each) === label);
      return row ? figure(row, rows[0] as Row) : '';
    }),
  ];
  const ratio = (measure: 'cpuSeconds' | 'wallSeconds') => (row: Row, synod: Row) =>
    short(best(synod, measure) / best(row, measure));
  const bytes = (row: Row) => whole(Math.round(peak(row) / row.states));
  const [one, two] = ['Synod, 1 worker', 'Synod, 2 workers'];
  return [
    line('', one, ({ space }) => space),
    line('states', one, ({ states }) => whole(states)),
    line('CPU s, Synod', one, (row) => short(best(row, 'cpuSeconds'))),
    line('CPU, Synod/Spin', 'Spin', ratio('cpuSeconds')),
    line('CPU, Synod/Spin with compiling', 'Spin', (row, synod) =>
      short(best(synod, 'cpuSeconds') / (best(row, 'cpuSeconds') + (row.compileSeconds ?? 0))),
    ),
    line('CPU, Synod/C++ search', 'C++ search', ratio('cpuSeconds')),
    line('CPU, Synod/hash table', 'C++ hash table alone', ratio('cpuSeconds')),
    line('CPU, symmetry off/on', 'Synod, symmetry, 1 worker', ratio('cpuSeconds')),
    line('wall s, Synod', one, (row) => short(best(row, 'wallSeconds'))),
    line('wall, 1 worker/2 workers', two, ratio('wallSeconds')),
    line('peak bytes/state, Synod', one, bytes),
    line('peak bytes/state, Spin', 'Spin', bytes),
    line('peak bytes/state, C++ search', 'C++ search', bytes),
  ];
}

/** Who is in the growth curve: everybody who explores all states, one by one. */
export function growthLines(rows: readonly Row[]): string[] {
  return [...new Set(rows.filter((row) => row.tool !== 'limit' && !row.symmetry).map(labelOf))];
}

function growthTable(spaces: readonly Row[][]): string[][] {
  const lines = growthLines(spaces.flat());
  const cell = (row: Row | undefined) => (row ? `${short(best(row, 'cpuSeconds'))}; ${mebibytes(row)}` : '');
  return [
    ['states', ...lines],
    ...spaces.map((rows) => [
      whole(rows[0]?.represented ?? 0),
      ...lines.map((line) => cell(rows.find((row) => labelOf(row) === line))),
    ]),
  ];
}

/** A Markdown table, in columns: the first to the left, the others, which are figures, to the right. */
function table(rows: readonly string[][]): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(3, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  const line = (row: readonly string[]) =>
    `| ${widths.map((width, column) => (column === 0 ? (row[column] ?? '').padEnd(width) : (row[column] ?? '').padStart(width))).join(' | ')} |`;
  const rule = widths.map((width, column) =>
    column === 0 ? '-'.repeat(width) : `${'-'.repeat(width - 1)}:`,
  );
  const [head = [], ...body] = rows;
  return [line(head), line(rule), ...body.map(line)].join('\n');
}
