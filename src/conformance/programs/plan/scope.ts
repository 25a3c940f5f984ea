/** What the stages of a check have searched, sampled and left out. It stays data until the report is written. */
import type { Report } from '../../../../model-check/internal.ts';
import { sumOf } from '../../../support/collections.ts';
import { formatCount, formatInteger, formatList } from '../../../support/words.ts';

type Summary = NonNullable<Report['scope']>;

/** What the programs have met in the random walks of Paxos roles. */
export interface LargeRuns {
  readonly runs: number;
  readonly acceptors: readonly number[];
  readonly rounds: number;
  /** The length of the longest chosen log, or 0 for single-decree Paxos. */
  readonly slots: number;
  readonly features: readonly string[];
}

export const PROGRESS_FEATURE = 'progress while only a quorum is up';

export interface SearchScope {
  readonly kind: 'search';
  readonly isFinished: boolean;
  /** The bounds, keyed by their plural nouns. A bound of 0 is not mentioned. */
  readonly sizes?: Readonly<Record<string, number>>;
  /** What else can happen, such as `crashes` or `nacks`. */
  readonly features?: readonly string[];
  readonly hasOrderedLinks?: boolean;
  /** Whether only selected runs were searched. */
  readonly isRestricted?: boolean;
  /** The line for `covers`, unless the report is that of this search. */
  readonly line?: string;
}

interface WalkScope {
  readonly kind: 'walks';
  readonly seed: number;
  readonly servers: number;
  readonly walks: number;
  readonly features: readonly string[];
}

/** The summary leaves out a part that `isDetail`, and only `covers` has it. */
export type ScopePart = AnyScopePart & { readonly isDetail?: boolean };

type AnyScopePart =
  | SearchScope
  | WalkScope
  | ({ readonly kind: 'large-runs'; readonly seed: number } & LargeRuns)
  | ({ readonly kind: 'server-runs' } & LargeRuns)
  | { readonly kind: 'same-under-labels'; readonly calls: number; readonly labels: readonly string[] }
  | {
      readonly kind: 'differs-under-labels';
      readonly labelSet: number;
      readonly difference: string;
      /** The verdict of the searches under those labels. */
      readonly verdict: Report['verdict'];
    }
  | Remark;

/** A phrase of the summary that nothing adds up or decides on. */
interface Remark {
  readonly kind: 'remark';
  readonly heading: keyof Summary;
  readonly text: string;
  readonly line: string | undefined;
}

/** @param line the line for `covers`, unless the system has supplied it */
export const remark = (heading: keyof Summary, text: string, line?: string): ScopePart => ({
  kind: 'remark',
  heading,
  text,
  line,
});

export const notChecked = (text: string): ScopePart => remark('notChecked', text, `not checked: ${text}`);

export const assumed = (text: string): ScopePart => remark('assumed', text, `assumed: ${text}`);

/** Counts the default configurations that the user's options rule out. */
export function describeLeftOut(count: number, hasSingleActors: boolean): ScopePart[] {
  const cause = hasSingleActors ? 'programs are assigned to single actors' : 'you gave bounds of your own';
  const text = `${formatCount(count, 'configuration')} of the default check, because ${cause}`;
  return count > 0 ? [notChecked(text)] : [];
}

const LABEL_VERDICTS = {
  holds: 'with other rounds, values or names, a response differs but violates nothing',
  violated: 'the responses depend on how rounds, values or names are written',
  incomplete: 'with other rounds, values or names, a response differs, and the search for harm is unfinished',
};

const selectKind = <Kind extends ScopePart['kind']>(scope: readonly ScopePart[], kind: Kind) =>
  scope.filter((part): part is Extract<ScopePart, { kind: Kind }> => part.kind === kind);

/** Returns the heading and the phrase of the summary, and the line of `covers`. Searches and walks are added up. */
function describePart(
  part: Exclude<ScopePart, SearchScope | WalkScope>,
): [keyof Summary, string, (string | undefined)?] {
  switch (part.kind) {
    case 'large-runs': {
      const { runs, seed, acceptors, rounds, slots, features } = part;
      const most = formatCount(acceptors.at(-1) ?? 0, 'acceptor');
      const logs = slots > 0 ? [`up to ${formatCount(slots, 'slot')}`] : [];
      const sizes = [
        acceptors.length > 1 ? `${acceptors[0]} to ${most}` : most,
        `rounds up to ${rounds}`,
        ...logs,
      ];
      const count = formatCount(runs, 'random walk');
      return [
        'sampled',
        `${count} from seed ${seed}, with ${formatList([`${acceptors.length > 1 ? 'up to ' : ''}${most}`, ...logs, ...features])}`,
        `only sampled, in ${count}: ${[...sizes, ...features].join(', ')}`,
      ];
    }
    case 'server-runs': {
      const outage = part.features.includes(PROGRESS_FEATURE) ? ' and progress with one server down' : '';
      const text = `${formatCount(part.runs, 'random walk')} of roles that are wired as servers, with up to ${formatCount(part.slots, 'slot')}${outage}`;
      return ['sampled', text, `only sampled: ${text}`];
    }
    case 'same-under-labels': {
      const calls = formatCount(part.calls, 'call');
      const line = `${calls} gave the same responses with other rounds, values and names: ${part.labels.join(', ')}`;
      return ['sampled', `${calls} with unusual rounds, values and names`, line];
    }
    case 'differs-under-labels': {
      const line = `${LABEL_VERDICTS[part.verdict]}: ${part.difference}`;
      return [part.verdict === 'incomplete' ? 'notChecked' : 'sampled', line, line];
    }
    case 'remark':
      return [part.heading, part.text, part.line];
  }
}

/** Returns the lines of a report's `covers` that follow those of its system. */
export function describeScope(scope: readonly ScopePart[], isViolated = false): string[] {
  const searches = selectKind(scope, 'search');
  const walks = selectKind(scope, 'walks');
  const unfinished = searches.filter(({ isFinished }) => !isFinished).length;
  const lines = scope.flatMap((part): (string | undefined)[] => {
    if (part.kind === 'walks')
      return part === walks[0] ? [`only sampled: longer runs, in ${summarizeWalks(walks)}`] : [];
    if (part.kind !== 'search') return [describePart(part)[2]];
    const isCounted = part === searches.at(-1) && unfinished > 0 && searches.length > 1 && !isViolated;
    return [
      part.isFinished ? part.line : undefined,
      isCounted
        ? `not searched to their end: ${unfinished} of the ${searches.length} configurations`
        : undefined,
    ];
  });
  return [...new Set(lines.filter((line) => line !== undefined))];
}

export function summarizeScope(scope: readonly ScopePart[]): Summary {
  const searches = selectKind(scope, 'search');
  const walks = selectKind(scope, 'walks').filter((part) => part.walks > 0);
  const finished = searches.filter(({ isFinished }) => isFinished);
  const unfinished = searches.length - finished.length;
  const summary: Summary = {
    searched: summarizeSearches(finished),
    sampled: walks.length > 0 ? [summarizeWalks(walks)] : [],
    notChecked: [],
    assumed: [],
  };
  if (unfinished > 0)
    summary.notChecked.push(
      `the rest of ${formatCount(unfinished, 'unfinished search', 'unfinished searches')}`,
    );
  const explored = [...finished, ...walks, ...selectKind(scope, 'large-runs')];
  if (explored.length > 0 && !explored.some(({ features }) => features?.includes('crashes')))
    summary.notChecked.push('crashes');
  for (const part of scope) {
    if (part.kind === 'search' || part.kind === 'walks' || part.isDetail) continue;
    const [heading, text] = describePart(part);
    // A remark on the searches has nothing to qualify if none is finished.
    if (heading === 'searched' && finished.length === 0) continue;
    if (!summary[heading].includes(text)) summary[heading].push(text);
  }
  return summary;
}

/** How far the check of one role has got. */
export interface Extent {
  readonly finishedSearches: readonly SearchScope[];
  readonly walks: number;
  /** The size of the largest cluster in a walk, or 0 without walks. */
  readonly maxAcceptors: number;
  /** The phrases on samples that these figures cannot stand for. */
  readonly sampleRemarks: readonly string[];
}

/** These parts only say how much was sampled. Any other part may qualify the verdict. */
const SAMPLE_SIZES: readonly ScopePart['kind'][] = ['large-runs', 'server-runs', 'same-under-labels'];

export function measureExtent(scope: readonly ScopePart[]): Extent {
  const samples = [...selectKind(scope, 'large-runs'), ...selectKind(scope, 'server-runs')];
  return {
    finishedSearches: selectKind(scope, 'search').filter(({ isFinished }) => isFinished),
    walks: sumOf(samples, ({ runs }) => runs),
    maxAcceptors: Math.max(0, ...samples.flatMap(({ acceptors }) => acceptors)),
    sampleRemarks: summarizeScope(scope.filter(({ kind }) => !SAMPLE_SIZES.includes(kind))).sampled,
  };
}

const SINGULAR_NOUNS: Readonly<Record<string, string>> = { entries: 'entry' };
const formatSize = ([plural, count]: readonly [string, number]) =>
  formatCount(count, SINGULAR_NOUNS[plural] ?? plural.slice(0, -1), plural);

export function formatBounds({ sizes = {}, features = [] }: SearchScope): string {
  const counts = Object.entries(sizes).filter(([, count]) => count > 0);
  return formatList([...counts.map(formatSize), ...features]);
}

/** The default check of a Raft server has over twenty searches, whose lines would hide the rest of the report. */
const MAX_LISTED_SEARCHES = 10;

/** Gives each search a line. Of a long list, it describes only what goes beyond the first search. */
function summarizeSearches([first, ...others]: readonly SearchScope[]): string[] {
  if (!first) return [];
  const { sizes = {}, features = [], hasOrderedLinks, isRestricted } = first;
  const network = hasOrderedLinks
    ? 'every delay and loss on ordered links'
    : 'every order, duplication and loss of messages';
  const lines = [`${formatBounds(first)}, ${isRestricted ? 'in selected runs' : `with ${network}`}`];
  if (others.length < MAX_LISTED_SEARCHES) {
    const describe = (other: SearchScope) =>
      `${formatBounds(other)} (${other.isRestricted ? 'partial' : 'complete'})`;
    return [...lines, ...new Set(others.map(describe))];
  }

  const allSizes = others.flatMap((other) => Object.entries(other.sizes ?? {}));
  const larger = [...Map.groupBy(allSizes, ([name]) => name)]
    .map(([name, same]) => [name, Math.max(...same.map(([, count]) => count))] as const)
    .filter(([name, count]) => count > (sizes[name] ?? 0));
  const added = new Set([...others.flatMap((other) => other.features ?? []), ...larger.map(formatSize)]);
  for (const feature of features) added.delete(feature);
  const restricted = others.filter((other) => other.isRestricted).length;
  return [
    ...lines,
    formatCount(others.length, 'other configuration') +
      (added.size > 0 ? `, ${others.length > 1 ? 'some ' : ''}with ${formatList([...added], 'or')}` : '') +
      (restricted > 0 ? ` (${restricted} of them partial)` : ''),
  ];
}

function summarizeWalks(parts: readonly WalkScope[]): string {
  const { seed, features } = parts.at(-1) as WalkScope;
  const sizes = parts.map(({ walks, servers }) => `${formatInteger(walks)} of ${servers} servers`).join(', ');
  const count = formatCount(
    sumOf(parts, ({ walks }) => walks),
    'walk',
  );
  return `${count} from seed ${seed} (${sizes}), with ${formatList(features)}`;
}

/** Adds a caller's own lines to the scope of a finished report. */
export function withRemarks<R extends Pick<Report, 'covers' | 'scope'>>(
  report: R,
  heading: keyof Summary,
  texts: readonly string[],
): R {
  const { covers, scope } = report;
  return {
    ...report,
    covers: [...covers, ...texts.map((text) => (heading === 'notChecked' ? `not checked: ${text}` : text))],
    ...(scope && { scope: { ...scope, [heading]: [...scope[heading], ...texts] } }),
  };
}
