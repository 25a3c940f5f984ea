/** Memory does not grow with the length of a trace. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { RaftTraceChecker } from '../../../src/traces/raft/check.ts';
import { emptyLog } from '../../../src/traces/raft/log.ts';
import { toFactLine } from '../../../src/traces/raft/plain.ts';
import { BOUNDS } from './checked.ts';
import { Cluster, command, THREE } from './cluster.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

test('a trace ten times as long needs less than 2 MB more memory', () => {
  const checker = new RaftTraceChecker(emptyLog([THREE]), true, { ...BOUNDS, remember: 1000 });
  const cluster = new Cluster(THREE);
  let number = 1;
  const feed = (commands: number) => {
    for (let each = 0; each < commands; each++) {
      const [leader, other] = each % 1000 < 500 ? (['s1', 's3'] as const) : (['s3', 's1'] as const);
      if (each % 500 === 0) cluster.elect(leader, other);
      cluster.take(leader, command);
      cluster.pass(leader, other);
      cluster.pass(other, leader);
      cluster.network.length = 0;
      for (const line of cluster.lines.splice(0)) {
        number += 1;
        checker.feed({ number, place: '', ordinal: 0, content: toFactLine(line) });
      }
    }
    collectGarbage();
    return process.memoryUsage().heapUsed;
  };
  const [before, after] = [feed(1000), feed(9000)];
  expect(checker.finish()).toMatchObject({ verdict: 'holds', explained: number - 1 });
  expect(number).toBeGreaterThan(30_000);
  expect(after - before).toBeLessThan(2e6);
});
