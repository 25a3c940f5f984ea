/** Traces in the format of etcd's Raft library, written by hand. */
import { RaftTraceChecker } from '../../../src/traces/raft/check.ts';
import { createLoadingFilter, EtcdLine, toEtcdFactLine } from '../../../src/traces/raft/etcd.ts';
import { emptyLog } from '../../../src/traces/raft/log.ts';
import { TraceReport } from '../../../src/traces/report.ts';
import { BOUNDS } from './checked.ts';

interface EtcdMessage {
  type: string;
  from: string;
  to: string;
  term: number;
  index: number;
  logTerm: number;
  entries: number;
  commit: number;
  reject: boolean;
}

export interface EtcdEvent {
  name: string;
  nid: string;
  role: string;
  state: { term: number; vote: string; commit: number };
  log: number;
  conf: [string[], string[]];
  msg?: EtcdMessage;
  prop?: unknown;
}

export interface EtcdTraceLine {
  tag: string;
  event: EtcdEvent;
}

/** Checks lines as if they were read from a file. */
export function checkedEtcd(lines: readonly unknown[]): TraceReport {
  const checker = new RaftTraceChecker(emptyLog(), false, BOUNDS);
  const filter = createLoadingFilter();
  lines.forEach((line, at) => {
    const content = filter(toEtcdFactLine(EtcdLine.parse(line)));
    checker.feed({ number: at + 1, place: `line ${at + 1}`, ordinal: 0, content });
  });
  return TraceReport.parse(checker.finish());
}

interface State {
  role: 'Follower' | 'PreCandidate' | 'Candidate' | 'Leader';
  term: number;
  vote: string;
  commit: number;
  log: number;
  conf: [string[], string[]];
}

/** A trace of servers 1, 2 and so on, which keeps the state of each. */
export class EtcdTrace {
  readonly lines: EtcdTraceLine[] = [];
  private readonly states = new Map<string, State>();

  /** An event of a server, with what has changed in its state. */
  event(nid: string, name: string, change: Partial<State> = {}, more: Pick<EtcdEvent, 'msg' | 'prop'> = {}) {
    const none: State = { role: 'Follower', term: 0, vote: '0', commit: 0, log: 0, conf: [[], []] };
    const after = { ...(this.states.get(nid) ?? none), ...change };
    this.states.set(nid, after);
    const { role, term, vote, commit, log, conf } = after;
    const event = { name, nid, role: `State${role}`, state: { term, vote, commit }, log, conf, ...more };
    this.lines.push({ tag: 'trace', event });
  }

  /** A message that is sent and received. */
  message(
    type: string,
    from: string,
    to: string,
    fields: Partial<EtcdMessage> = {},
    change: Partial<State> = {},
  ) {
    const kind = type.startsWith('MsgVote') ? 'RequestVote' : 'AppendEntries';
    const what = `${kind}${type.endsWith('Resp') ? 'Response' : 'Request'}`;
    const term = this.states.get(from)?.term ?? 0;
    const none = { index: 0, logTerm: 0, entries: 0, commit: 0, reject: false };
    const msg = { type, from, to, term, ...none, ...fields };
    this.event(from, `Send${what}`, change, { msg });
    this.event(to, `Receive${what}`, {}, { msg });
  }

  /** The first servers, each with an entry for each of them. */
  found(...servers: string[]) {
    for (const nid of servers) {
      this.event(nid, 'InitState');
      this.event(nid, 'ApplyConfChange', {}, { prop: { cc: {} } });
      this.event(nid, 'BecomeFollower');
      this.event(nid, 'BecomeFollower', { term: 1 });
      const { length } = servers;
      servers.forEach((_, at) => {
        const conf: State['conf'] = [servers.slice(0, at), []];
        const prop = { cc: { newconf: servers.slice(0, at + 1) } };
        this.event(nid, 'ApplyConfChange', { log: length, commit: length, conf }, { prop });
      });
      this.event(nid, 'Ready', { conf: [servers, []] });
    }
  }
}
