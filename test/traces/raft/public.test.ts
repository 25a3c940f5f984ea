/**
 * The public trace of etcd's Raft library (etcd-io/raft, tla/example.ndjson): 4,888 events, with servers
 * added and removed. The file is outside the repository, and the tests are skipped without it.
 */

import { beforeAll, describe, expect, test } from 'vitest';
import { readNonBlankLines } from '../../../src/support/read-input.ts';
import { needsShared } from '../../needs.ts';
import { sharedPath } from '../../shared.ts';
import { checkedEtcd, type EtcdEvent, type EtcdTraceLine } from './etcd.ts';

const path = sharedPath('raft/etcd-trace.ndjson.gz');

describe('the public trace', needsShared, () => {
  const lines: EtcdTraceLine[] = [];
  beforeAll(async () => {
    for await (const { text } of readNonBlankLines(path, 'a trace')) lines.push(JSON.parse(text));
  });

  /** The first matching event after the index `after`, with its index. */
  const find = (isSuch: (event: EtcdEvent) => boolean, after = 0) => {
    const at = lines.findIndex(({ event }, index) => index > after && isSuch(event));
    return { at, line: structuredClone(lines[at]) as EtcdTraceLine };
  };
  const refused = (changed: readonly EtcdTraceLine[]) => {
    const { refusal } = checkedEtcd(changed);
    return refusal && `${refusal.line}: ${refusal.because}`;
  };

  test('every line is explained', () => {
    expect(checkedEtcd(lines)).toMatchObject({ verdict: 'holds', lines: 4888, explained: 4888 });
  });

  test('a changed term is refused', () => {
    const { at, line } = find(({ name }) => name === 'Ready', 1000);
    line.event.state.term += 1;
    expect(refused(lines.with(at, line))).toMatch(
      new RegExp(`^${at + 1}: it is in term 3, but has received no message`),
    );
  });

  test('a leader without one of its votes is refused', () => {
    const { at: leads } = find(({ name }) => name === 'BecomeLeader');
    const last = lines.findLastIndex(
      ({ event }, index) => index < leads && event.name === 'ReceiveRequestVoteResponse',
    );
    // The line is gone, so the others move up.
    expect(refused(lines.toSpliced(last, 1))).toMatch(
      new RegExp(`^${leads}: it becomes leader with the votes of 2, 5$`),
    );
  });

  test('an entry that is committed too early is refused', () => {
    const { at, line } = find(({ name, state }) => name === 'Commit' && state.commit === 5, 120);
    line.event.state.commit += 1;
    expect(refused(lines.with(at, line))).toMatch(
      new RegExp(`^${at + 1}: it has committed entry 6, which only`),
    );
  });

  test('a received message that nobody sent is refused', () => {
    const { at, line } = find(({ name }) => name === 'ReceiveAppendEntriesRequest', 2000);
    if (line.event.msg) line.event.msg.index += 1000;
    expect(refused(lines.with(at, line))).toMatch(
      new RegExp(`^${at + 1}: 2 has not sent it an append request`),
    );
  });
});
