/** The property `fresh-reads` of Raft servers that announce reads. Only walks without bounds send reads. */
import type { CoverageGoal, Observer } from '../../../model-check/index.ts';
import { canonical } from '../../../model-check/internal.ts';
import { clause, viewOf } from '../../../spec/shared/clause.ts';
import { ANSWER_RECORD, type AnswerRecord, type RaftServerState } from '../programs/server-state.ts';
import { ANSWERS_READ, describeUnknownRead, FRESH_READS } from '../servers/reads.ts';
import {
  type Cluster,
  type ExternalServerEvent,
  entryAt,
  type ServerLocalState,
  type ServerLocalStep,
  type ServerMessage,
  type ServerProperty,
} from './cluster.ts';

const READ_OBSERVER = 'reads';

/** A command that a server has applied. */
interface Applied {
  readonly server: string;
  readonly index: number;
  readonly command: unknown;
}

interface ReadRecord {
  /** The applied command with the highest index. */
  readonly latest: Applied | null;
  /** For each read, the value of `latest` when the read was requested. */
  readonly required: Readonly<Record<string, Applied | null>>;
  readonly problem?: string;
}

interface ReadLabel {
  readonly server: string;
  readonly request: string | null;
  readonly applied: Applied | null;
  readonly answers: readonly AnswerRecord[];
  readonly commit: number;
}

const listAnswers = (cluster: Cluster, step: ServerLocalStep) =>
  cluster.sentIn(step).filter(({ type }) => type === ANSWER_RECORD) as unknown as AnswerRecord[];

const commitOf = (cluster: Cluster, server: string, state: RaftServerState): number =>
  Math.max(state.commit, cluster.logOf(server, state).snapshot.index);

/** Returns the last command that a step has applied. A server without the field `applied` applies what it commits. */
function findNewlyApplied(cluster: Cluster, { actor, before, after }: ServerLocalStep): Applied | null {
  const lastAppliedOf = ({ state }: ServerLocalState) =>
    Number.isInteger(state['applied']) ? Number(state['applied']) : commitOf(cluster, actor, state);
  const [oldLog, log] = [cluster.logOf(actor, before.state), cluster.logOf(actor, after.state)];
  const isOwnSnapshot = entryAt(oldLog, log.snapshot.index)?.term === log.snapshot.term;
  for (let index = lastAppliedOf(after); index > lastAppliedOf(before); index--) {
    // A step may apply entries and compact them at once.
    const entry = entryAt(log, index) ?? (isOwnSnapshot ? entryAt(oldLog, index) : undefined);
    if (entry && entry.command !== null) return { server: actor, index, command: entry.command };
  }
  return null;
}

function checkAnswer({ id, index }: AnswerRecord, label: ReadLabel, record: ReadRecord): string | undefined {
  if (!Object.hasOwn(record.required, id)) return `${label.server} ${describeUnknownRead(id)}`;
  const answer = `${label.server} answers the read ${id} at index ${index}`;
  if (index > label.commit) return `${answer}, but its own commit index is ${label.commit}`;
  const required = record.required[id];
  if (!required || index >= required.index) return undefined;
  return `${answer}, but ${required.server} had applied ${canonical(required.command)} at index ${required.index} before the request`;
}

export const createReadObserver = (
  cluster: Cluster,
): Observer<RaftServerState, ServerMessage, ExternalServerEvent> => ({
  name: READ_OBSERVER,
  initial: { latest: null, required: {} },
  label(step): ReadLabel | undefined {
    const { actor: server, event, after } = step;
    const request = event.type === 'read' ? event.id : null;
    const applied = findNewlyApplied(cluster, step);
    const answers = listAnswers(cluster, step);
    if (request === null && applied === null && answers.length === 0) return undefined;
    return { server, request, applied, answers, commit: commitOf(cluster, server, after.state) };
  },
  observe(earlier, given): ReadRecord {
    const label = given as ReadLabel;
    const { request, applied, answers } = label;
    let record = earlier as ReadRecord;
    if (request !== null) record = { ...record, required: { ...record.required, [request]: record.latest } };
    if (applied && applied.index > (record.latest?.index ?? 0)) record = { ...record, latest: applied };
    const problem = answers.map((answer) => checkAnswer(answer, label, record)).find(Boolean);
    return problem ? { ...record, problem } : record;
  },
});

export const createReadProperty = (): ServerProperty => ({
  ...FRESH_READS,
  clauses: [
    clause(
      [viewOf('wrong answer', READ_OBSERVER, ({ state }: ServerLocalState) => Object(state).problem ?? null)],
      (problem) => problem ?? undefined,
    ),
  ],
});

export const createReadGoal = (
  cluster: Cluster,
): CoverageGoal<RaftServerState, ServerMessage, ExternalServerEvent> => ({
  ...ANSWERS_READ,
  step: (step) => listAnswers(cluster, step).length > 0,
});

/** Returns the end of the description of a step. */
export const describeAnswers = (cluster: Cluster, step: ServerLocalStep): string =>
  listAnswers(cluster, step)
    .map(({ id, index }) => `, and answers the read ${canonical(id)} at index ${index}`)
    .join('');
