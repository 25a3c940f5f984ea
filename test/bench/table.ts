/** A run of the benchmark as Markdown, which is read in a terminal as well. */
import { best, labelOf, peak, type Row, type Run, spread, type Timing } from './results.ts';

const whole = (value: number) => value.toLocaleString('en-US');
/** Three digits. */
const short = (value: number) => (value >= 100 ? value.toFixed(0) : value.toPrecision(3));
const mebibytes = (row: Row | Timing) => whole(Math.round(peak(row) / 2 ** 20));

/** What the run says of itself, in lines: the machine, the load, what is missing. */
export function preface({ date, machine, load, skipped, rows, timings = [] }: Run): string[] {
  const { system, processors, memory, node, compiler, spin } = machine;
  const all = [...rows, ...timings];
  const times = Math.max(...all.map(({ costs }) => costs.length));
  const own = Math.max(1, ...rows.map(({ workers }) => workers ?? 1));
  const most = Math.max(...[...rows.filter(({ compared }) => compared), ...timings].map(spread));
  const busy = load.before > 0.5 || load.after > own + 0.5;
  return [
    `- one run, ${date}: ${system}, ${processors}, ${memory}, Node ${node}${[compiler, spin].map((what) => (what ? `, ${what}` : '')).join('')}`,
    ...(busy ? ['- other work ran at the same time, so trust processor seconds and not wall seconds'] : []),
    `- the best of ${times === 1 ? 'one process' : `${times} processes`}${all.some(({ costs }) => costs.length < times) ? ', of one where the space is large' : ''}${most > 0 ? `; the slowest took up to ${(most * 100).toFixed(0)} % more processor time` : ''}`,
    ...(rows.length > 0 && rows.every(({ represented }) => represented < 100_000)
      ? ['- spaces so small that the figures say nothing of speed']
      : []),
    ...skipped.map((what) => `- SKIPPED: ${what}`),
  ];
}

/** The parts of the benchmark. `format` returns undefined if the run has not measured the part. */
const PARTS = [
  { name: 'same-space', title: 'The same state space', format: formatSameSpace },
  { name: 'same-question', title: 'The same question', format: formatSameQuestion },
  { name: 'large-records', title: 'Large records', format: formatLargeRecords },
] as const;

/** Formats a whole run: its preface, and each part that it has measured. */
export function document(run: Run): string {
  const parts = PARTS.flatMap(({ title, format }) => {
    const text = format(run);
    return text === undefined ? [] : [`## ${title}`, text];
  });
  return [preface(run).join('\n'), ...parts].join('\n\n');
}

/**
 * Regenerates the regions of a page. A region starts with `<!-- run -->` or with the name of a part in such a comment,
 * and ends with `<!-- end -->`.
 */
export function filled(page: string, run: Run): string {
  const regions = new Map<string, string>([['run', preface(run).join('\n')]]);
  for (const { name, format } of PARTS)
    regions.set(name, format(run) ?? 'This run did not measure this part.');
  return page.replace(/<!-- ([a-z-]+) -->\n[\s\S]*?<!-- end -->/g, (_all, name: string) => {
    const text = regions.get(name);
    if (text === undefined) throw new Error(`the page has the unknown region ${name}`);
    return `<!-- ${name} -->\n\n${text}\n\n<!-- end -->`;
  });
}

function formatSameSpace({ rows }: Run): string | undefined {
  if (rows.length === 0) return undefined;
  const compared = spacesOf(rows.filter((row) => row.compared));
  const growth = spacesOf(rows.filter((row) => row.level === 'lamport'));
  return [
    table(comparison(compared)),
    compared.map(([row]) => definition(row as Row)).join('\n'),
    ...(growth.length > 1
      ? ['CPU s; peak MiB of `lamport-paxos` as its bounds grow:', table(growthTable(growth))]
      : []),
  ].join('\n\n');
}

/** Formats a column for each question. Spin's time comes from the state space that has the same arguments. */
function formatSameQuestion({ rows, timings = [] }: Run): string | undefined {
  const own = timings.filter(({ part }) => part === 'same-question');
  const reducedSearches = own.filter(({ reduce }) => reduce);
  if (reducedSearches.length === 0) return undefined;
  const cpu = (measured: Row | Timing) => best(measured, 'cpuSeconds');
  const line = (title: string, figure: (reduced: Timing, full: Timing | undefined) => string | undefined) => [
    title,
    ...reducedSearches.map((reduced) => {
      const full = own.find(({ name, reduce }) => name === reduced.name && !reduce);
      return figure(reduced, full) ?? '';
    }),
  ];
  const figures = table([
    line('', ({ name }) => name),
    line('states, full', (_, full) => full && whole(full.states)),
    line('states, reduced', ({ states }) => whole(states)),
    line('CPU s, full', (_, full) => full && short(cpu(full))),
    line('CPU s, reduced', (reduced) => short(cpu(reduced))),
    line('CPU, full/reduced', (reduced, full) => full && short(cpu(full) / cpu(reduced))),
    line('CPU, Spin with compiling/reduced', (reduced) => {
      const spin = rows.find((row) => row.tool === 'spin' && row.arguments === reduced.arguments);
      return spin && short((cpu(spin) + (spin.compileSeconds ?? 0)) / cpu(reduced));
    }),
    line('peak MiB, full', (_, full) => full && mebibytes(full)),
    line('peak MiB, reduced', mebibytes),
  ]);
  const definitions = reducedSearches.map((timing) => `- ${timing.name}: \`${timing.arguments}\``);
  return `${figures}\n\n${definitions.join('\n')}`;
}

function formatLargeRecords({ timings = [] }: Run): string | undefined {
  const lines = timings
    .filter(({ part }) => part === 'large-records')
    .map((timing) => [
      `\`${timing.arguments}\``,
      whole(timing.states),
      short(best(timing, 'cpuSeconds')),
      mebibytes(timing),
    ]);
  return lines.length === 0 ? undefined : table([['design', 'states', 'CPU s', 'peak MiB'], ...lines]);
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
