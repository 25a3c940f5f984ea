/** A run of the benchmark as Markdown, which is read in a terminal as well. */
import {
  labelOf,
  median,
  medianOf,
  peak,
  type Row,
  type Run,
  spread,
  type Timing,
  type WalkTiming,
} from './results.ts';

/** Two searches of the same system. `other` is that of another checker, or that of Synod without a reduction. */
interface Comparison {
  readonly synod: Row | Timing;
  readonly other: Row | Timing;
}

const whole = (value: number) => value.toLocaleString('en-US');
/** Rounds a time or a ratio to two significant digits. A third digit would only show the noise of the machine. */
export function formatFigure(value: number): string {
  const rounded = value.toPrecision(2);
  return Number(rounded) >= 100 ? whole(Number(rounded)) : rounded;
}
const speedUpOverBareLoop = (timing: WalkTiming) =>
  medianOf(timing.bareSeconds) / medianOf(timing.synodSeconds);
const mebibytes = (row: Row | Timing) => whole(Math.round(peak(row) / 2 ** 20));
const cpu = (measured: Row | Timing) => median(measured, 'cpuSeconds');
const cpuSeconds = (measured: Row | Timing) => formatFigure(cpu(measured));
/** Every ratio of the benchmark has this direction: above 1, Synod or its reduction is faster. */
const speedUp = ({ synod, other }: Comparison) => cpu(other) / cpu(synod);
const cpuWithCompiling = (spin: Row) => cpu(spin) + (spin.compileSeconds ?? 0);

/** What the run says of itself, in lines: the machine, the load, what is missing. */
export function preface({ date, machine, load, skipped, rows, timings = [], walks = [] }: Run): string[] {
  const { system, processors, memory, node, compiler, spin } = machine;
  const all = [...rows, ...timings];
  const times = Math.max(
    ...all.map(({ costs }) => costs.length),
    ...walks.map(({ bareSeconds }) => bareSeconds.length),
  );
  const own = Math.max(1, ...rows.map(({ workers }) => workers ?? 1));
  const most = Math.max(...[...rows.filter(({ compared }) => compared), ...timings].map(spread));
  const busy = load.before > 0.5 || load.after > own + 0.5;
  const programs = [`Node ${node}`, compiler, spin].filter((program) => program).join(', ');
  const timeNotes = [
    times === 1 ? 'Each search ran once.' : `Each time is the median of ${times} repetitions.`,
    ...(all.some(({ costs }) => costs.length < times) ? ['The largest searches ran only once.'] : []),
    ...(most > 0
      ? [
          `The slowest repetition took up to ${(most * 100).toFixed(0)} % more processor time than the median.`,
        ]
      : []),
  ];
  return [
    `- The run of ${date} used ${system}, ${processors}, ${memory}, ${programs}.`,
    ...(busy ? ['- The machine was not idle, which affects elapsed time more than processor time.'] : []),
    `- ${timeNotes.join(' ')}`,
    ...(rows.length > 0 && rows.every(({ represented }) => represented < 100_000)
      ? ['- The run measured spaces so small that the figures say nothing about speed.']
      : []),
    ...skipped.map((what) => `- SKIPPED: ${what}`),
  ];
}

/** The parts of the benchmark. `format` returns undefined if the run has not measured the part. */
const PARTS = [
  { title: 'The same state space', format: formatSameSpace },
  { title: 'The same question', format: formatSameQuestion },
  {
    title: 'Paxos in TLC',
    format: (run: Run) => formatAgainstTlc(run, 'paxos-in-tlc'),
  },
  {
    title: 'Large records',
    format: (run: Run) => formatAgainstTlc(run, 'large-records'),
  },
  { title: 'Gather', format: (run: Run) => formatAgainstTlc(run, 'gather') },
  { title: 'Walks', format: formatWalks },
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
 * Regenerates the regions of a page. A region starts with its name, as in `<!-- run -->`, and ends with `<!-- end -->`.
 *
 * @param records the run of the part `large-records`, which takes only minutes and so may be newer than `run`
 */
export function filled(page: string, run: Run, records = run): string {
  const others = selectTimings(run, /* areRecords */ false);
  const timings = [...others, ...selectTimings(records, /* areRecords */ true)];
  const regions = new Map<string, string>([
    ['summary', formatSummary({ ...run, timings })],
    ['checker', formatOtherCheckers({ ...run, timings: others })],
    ['records', formatAgainstTlc(records, 'large-records') ?? ''],
    ['reductions', formatReductions(run)],
    ['run', preface(run).join('\n')],
    ['records-run', preface(records).join('\n')],
  ]);
  return page.replace(/<!-- ([a-z-]+) -->\n[\s\S]*?<!-- end -->/g, (_all, name: string) => {
    const text = regions.get(name);
    if (text === undefined) throw new Error(`the page has the unknown region ${name}`);
    return `<!-- ${name} -->\n\n${text}\n\n<!-- end -->`;
  });
}

export const selectTimings = ({ timings = [] }: Run, areRecords: boolean): Timing[] =>
  timings.filter(({ part }) => (part === 'large-records') === areRecords);

function compareWithSpin(rows: readonly Row[]): Comparison[] {
  return spacesOf(rows.filter(({ compared }) => compared)).flatMap((space) =>
    space.filter(({ tool }) => tool === 'spin').map((other) => ({ synod: space[0]!, other })),
  );
}

function compareWithTlc(timings: readonly Timing[]): Comparison[] {
  return timings.flatMap((synod) =>
    synod.tlcCosts ? [{ synod, other: { ...synod, costs: synod.tlcCosts } }] : [],
  );
}

/** Returns each search with `--reduce`, and the full search of the same question if that was measured. */
function listReducedSearches(timings: readonly Timing[]): { reduced: Timing; full: Timing | undefined }[] {
  return timings
    .filter(({ reduce }) => reduce)
    .map((reduced) => ({
      reduced,
      full: timings.find(({ name, reduce }) => name === reduced.name && !reduce),
    }));
}

/** Formats a row for each system that Spin or TLC has searched too. */
function formatOtherCheckers({ rows, timings = [] }: Run): string {
  const formatRow = (name: string, { synod, other }: Comparison) => [
    `\`${synod.arguments}\``,
    whole(synod.states),
    cpuSeconds(synod),
    mebibytes(synod),
    name,
    cpuSeconds(other),
    mebibytes(other),
  ];
  return table([
    ['system', 'states', 'Synod, s', 'Synod, MiB', 'other checker', 'other, s', 'other, MiB'],
    ...compareWithSpin(rows).map((comparison) => formatRow('Spin', comparison)),
    ...compareWithTlc(timings).map((comparison) => formatRow('TLC', comparison)),
  ]);
}

function formatReductions({ timings = [] }: Run): string {
  const lines = listReducedSearches(timings).map(({ reduced, full }) => [
    `\`${reduced.arguments}\``,
    ...(full ? [whole(full.states), cpuSeconds(full)] : ['', '']),
    whole(reduced.states),
    cpuSeconds(reduced),
    mebibytes(reduced),
  ]);
  return table([
    ['system', 'full, states', 'full, s', 'reduced, states', 'reduced, s', 'reduced, MiB'],
    ...lines,
  ]);
}

/** States the time for Paxos, and then the range of each speed-up that the run has measured. */
function formatSummary({ rows, timings = [] }: Run): string {
  const overSpin = (isWanted: (row: Row) => boolean) => compareWithSpin(rows.filter(isWanted)).map(speedUp);
  const overTlc = (wanted: Timing['part']) =>
    compareWithTlc(timings.filter(({ part }) => part === wanted)).map(speedUp);
  const ifMeasured = (synod?: Timing, other?: Timing) => (synod && other ? [speedUp({ synod, other })] : []);
  const speedUps: Record<string, number[]> = {
    'Synod against Spin, on Paxos and Multi-Paxos': overSpin(({ space }) => space !== 'raft'),
    'Synod against Spin, on Raft': overSpin(({ space }) => space === 'raft'),
    'Synod against TLC, on a model of Paxos that is not tuned for TLC': overTlc('paxos-in-tlc'),
    'Synod against TLC, on Fast Paxos with symmetry': overTlc('gather'),
    'Synod against TLC, on designs with large records': overTlc('large-records'),
    'Synod against everystate, on designs with large records': timings.flatMap((timing) =>
      ifMeasured(timing, withCosts(timing, timing.everystateCosts)),
    ),
    '`--reduce` against a search without reductions': listReducedSearches(timings).flatMap(
      ({ reduced, full }) => ifMeasured(reduced, full),
    ),
  };
  const lines = Object.entries(speedUps)
    .filter(([, ratios]) => ratios.length > 0)
    .map(([comparison, ratios]) => [comparison, formatRange(ratios)]);
  // The first row of a space is that of Synod with one worker.
  const paxos = rows.find(({ space }) => space === 'paxos');
  return [
    ...(paxos
      ? [`Synod checks ${whole(paxos.states)} states of Paxos in ${cpuSeconds(paxos)} s of processor time.`]
      : []),
    'In the table, a speed-up of 2 means twice as fast, and 0.5 means half as fast.',
    table([['comparison', 'speed-up'], ...lines]),
  ].join('\n\n');
}

function formatRange(values: readonly number[]): string {
  const ends = new Set([Math.min(...values), Math.max(...values)].map(formatFigure));
  return [...ends].join(' to ');
}

function formatSameSpace({ rows }: Run): string | undefined {
  if (rows.length === 0) return undefined;
  const compared = spacesOf(rows.filter((row) => row.compared));
  const growth = spacesOf(rows.filter((row) => row.level === 'lamport'));
  return [
    ...(compared.length > 0 ? formatComparison(compared) : []),
    ...(growth.length > 1 ? formatGrowth(growth) : []),
  ].join('\n\n');
}

/** Formats a row for each question. Spin's time comes from the state space that has the same arguments. */
function formatSameQuestion({ rows, timings = [] }: Run): string | undefined {
  const searches = listReducedSearches(timings);
  if (searches.length === 0) return undefined;
  const compare = (figure: (timing: Timing) => string) =>
    searches.map(({ full, reduced }) => [reduced.name, full ? figure(full) : '', figure(reduced)]);
  const speedUps = searches.map(({ full, reduced }) => (full ? formatFigure(cpu(full) / cpu(reduced)) : ''));
  const head = ['question', 'full search', 'with `--reduce`'];
  const spinNotes = searches.flatMap(({ reduced }) => {
    const spin = rows.find((row) => row.tool === 'spin' && row.arguments === reduced.arguments);
    if (!spin) return [];
    const describe = (seconds: number) =>
      `${formatFigure(seconds)} s (${formatFigure(seconds / cpu(reduced))} times as long as the reduced search)`;
    return [
      `On ${reduced.name}, Spin takes ${describe(cpu(spin))} for its search alone, and ${describe(cpuWithCompiling(spin))} with compiling.`,
    ];
  });
  return [
    'The questions are these arguments of `synod check`:',
    searches.map(({ reduced }) => `- **${reduced.name}** is \`${reduced.arguments}\`.`).join('\n'),
    '**Processor time in seconds.** The speed-up is the first time divided by the second.',
    table([
      [...head, 'speed-up'],
      ...compare(cpuSeconds).map((cells, index) => [...cells, speedUps[index] ?? '']),
    ]),
    '**States explored.**',
    table([head, ...compare(({ states }) => whole(states))]),
    '**Peak memory in MiB.**',
    table([head, ...compare(mebibytes)]),
    ...spinNotes,
  ].join('\n\n');
}

function formatWalks({ walks = [] }: Run): string | undefined {
  const lines = walks.map((timing) => [
    `\`${timing.file}\``,
    whole(timing.walks),
    whole(timing.calls),
    ...[medianOf(timing.synodSeconds), medianOf(timing.bareSeconds), speedUpOverBareLoop(timing)].map(
      formatFigure,
    ),
  ]);
  const head = ['server', 'walks', 'calls', 'Synod, s', 'bare loop, s', 'speed-up'];
  return lines.length === 0 ? undefined : table([head, ...lines]);
}

/** Returns the search of another checker, if that has been measured. */
const withCosts = (timing: Timing, costs: Timing['costs'] | undefined): Timing | undefined =>
  costs && { ...timing, costs };

function formatAgainstTlc({ timings = [] }: Run, part: Timing['part']): string | undefined {
  const selected = timings.filter((timing) => timing.part === part);
  const hasEverystate = selected.some(({ everystateCosts }) => everystateCosts);
  const formatPeer = (synod: Timing, costs: Timing['tlcCosts']) => {
    const other = withCosts(synod, costs);
    return other
      ? [cpuSeconds(other), mebibytes(other), formatFigure(speedUp({ synod, other }))]
      : ['', '', ''];
  };
  const lines = selected.map((timing) => [
    `\`${timing.arguments}\``,
    whole(timing.states),
    cpuSeconds(timing),
    mebibytes(timing),
    ...formatPeer(timing, timing.tlcCosts),
    ...(hasEverystate ? formatPeer(timing, timing.everystateCosts) : []),
  ]);
  const peers = hasEverystate ? ['TLC', 'everystate'] : ['TLC'];
  const head = [
    ...['system', 'states', 'Synod, s', 'Synod, MiB'],
    ...peers.flatMap((peer) => [`${peer}, s`, `${peer}, MiB`, 'speed-up']),
  ];
  return lines.length === 0 ? undefined : table([head, ...lines]);
}

/** The rows by space, spaces in the order in which they come. */
export function spacesOf(rows: readonly Row[]): Row[][] {
  const names = new Set(rows.map(({ space }) => space));
  return [...names].map((name) => rows.filter(({ space }) => space === name));
}

function definition({ space, arguments: selection, states, bits, depth }: Row): string {
  const extent = depth ? ` within ${depth} steps of the initial state, where the search stops` : '';
  const size = bits ? ` One state can be stored in ${bits} bits.` : '';
  return `- **${space}** is \`${selection}\`, with ${whole(states)} states${extent}.${size}`;
}

/** A column of a table: its title, the label of the measured tool, and the figure that the column shows. */
type Column = readonly [title: string, label: string, figure: (row: Row, synod: Row) => string];

/** Formats a row for each space. The first `Row` of a space is that of Synod with one worker. */
function spaceTable(
  title: string,
  nameOf: (synod: Row) => string,
  spaces: readonly Row[][],
  columns: readonly Column[],
): string {
  const lines = spaces.map((rows) => {
    const synod = rows[0] as Row;
    const cells = columns.map(([, label, figure]) => {
      const row = rows.find((each) => labelOf(each) === label);
      return row ? figure(row, synod) : '';
    });
    return [nameOf(synod), ...cells];
  });
  return table([[title, ...columns.map(([columnTitle]) => columnTitle)], ...lines]);
}

/** Returns the paragraphs and tables that compare the tools. Each table has a single unit. */
function formatComparison(spaces: readonly Row[][]): string[] {
  const tableOf = (...columns: Column[]) => spaceTable('state space', ({ space }) => space, spaces, columns);
  const wallSeconds = (row: Row) => formatFigure(median(row, 'wallSeconds'));
  const ratio = (row: Row, synod: Row) => formatFigure(speedUp({ synod, other: row }));
  const synod = 'Synod, 1 worker';
  return [
    'The state spaces are these arguments of `synod check`:',
    spaces.map(([row]) => definition(row as Row)).join('\n'),
    '**Processor time in seconds**, except that compiling is counted as elapsed time. An empty cell was not measured.',
    tableOf(
      ['Synod', synod, cpuSeconds],
      ['Spin', 'Spin', cpuSeconds],
      ['Spin with compiling', 'Spin', (row) => formatFigure(cpuWithCompiling(row))],
      ['C++ search', 'C++ search', cpuSeconds],
      ['hash table alone', 'C++ hash table alone', cpuSeconds],
    ),
    "**Synod's speed-up**, which is another tool's processor time divided by Synod's. Below 1, Synod is slower.",
    tableOf(['Spin', 'Spin', ratio], ['C++ search', 'C++ search', ratio]),
    '**Peak memory in MiB.**',
    tableOf(
      ['Synod', synod, mebibytes],
      ['Spin', 'Spin', mebibytes],
      ['C++ search', 'C++ search', mebibytes],
    ),
    "**Synod's elapsed time in seconds**, with one worker thread and with two.",
    tableOf(['1 worker', synod, wallSeconds], ['2 workers', 'Synod, 2 workers', wallSeconds]),
    ...describeSymmetry(spaces.flat()),
  ];
}

function describeSymmetry(rows: readonly Row[]): string[] {
  const times = rows
    .filter((row) => labelOf(row) === 'Synod, symmetry, 1 worker')
    .map((row) => `${cpuSeconds(row)} on ${row.space}`);
  if (times.length === 0) return [];
  return [
    `With \`--symmetry on\`, Synod skips the states that differ only in names. Renaming each new state takes time too, so the search need not be faster. Its processor time in seconds is then ${times.join(', and ')}.`,
  ];
}

/** Who is in the growth curve: everybody who explores all states, one by one. */
export function growthLines(rows: readonly Row[]): string[] {
  return [...new Set(rows.filter((row) => row.tool !== 'limit' && !row.symmetry).map(labelOf))];
}

function formatGrowth(spaces: readonly Row[][]): string[] {
  const labels = growthLines(spaces.flat());
  const tableOf = (figure: (row: Row) => string) =>
    spaceTable(
      'states',
      ({ represented }) => whole(represented),
      spaces,
      labels.map((label) => [label, label, figure]),
    );
  return [
    '**Processor time in seconds as the bounds of `lamport-paxos` grow.**',
    tableOf(cpuSeconds),
    '**Peak memory in MiB of the same searches.**',
    tableOf(mebibytes),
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
