import { InputError, parseInput, preview, within } from '../../../input-error.ts';
import { DEFAULT_BOUNDS, type TraceBounds } from '../bounds.ts';
import { commonHeader, merged, type Source } from '../read.ts';
import { RaftTraceChecker } from './check.ts';
import { EtcdLine, etcdReader } from './etcd.ts';
import { emptyLog, type Log } from './log.ts';
import { entryOf, RaftTraceHeader, RaftTraceLine } from './plain.ts';

/** Opens a trace of Raft; undefined if its first line is that of another. */
export function openRaftTrace(sources: readonly Source[]) {
  const first = sources[0]?.first.value;
  if (isEtcdEvent(first)) return openEtcdTrace(sources);
  return (first as { system?: unknown } | null)?.system === 'raft' ? openPlainTrace(sources) : undefined;
}

/** The lines of one file are in order, and those of several may come too late. */
const checkerOf =
  (sources: readonly Source[], log: Log, writesFirst: boolean) => (given: Partial<TraceBounds>) => {
    const skew = sources.length === 1 ? 0 : DEFAULT_BOUNDS.skew;
    return new RaftTraceChecker(log, writesFirst, { ...DEFAULT_BOUNDS, attempts: 0, skew, ...given });
  };

function openEtcdTrace(sources: readonly Source[]) {
  const read = etcdReader();
  const whole = sources.map((source) => ({ rest: eventsOf(source) }));
  return {
    lines: merged(whole, ({ value, place }) => read(parseInput(EtcdLine, value, within(place))), 1),
    checker: checkerOf(sources, emptyLog(), false),
  };
}

function openPlainTrace(sources: readonly Source[]) {
  const { servers } = commonHeader(sources, RaftTraceHeader);
  const read = ({ value, place }: Source['first']) => {
    const line = parseInput(RaftTraceLine, value, within(place));
    if (servers.includes(line.actor)) return entryOf(line);
    throw new InputError(`${place}: actor: ${preview(line.actor)}: expected one of ${servers.join(', ')}`);
  };
  return { lines: merged(sources, read, 2), checker: checkerOf(sources, emptyLog([servers]), true) };
}

const isEtcdEvent = (value: unknown) => (value as { tag?: unknown } | null)?.tag === 'trace';

/** The events in a log of etcd's library, which may hold other lines, too. */
async function* eventsOf({ first, rest }: Source): AsyncGenerator<Source['first']> {
  yield first;
  for await (const line of rest) if (isEtcdEvent(line.value)) yield line;
}
