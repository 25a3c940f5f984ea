/** No format overflows the stack, neither just below the limit on nesting nor far above it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseParameters } from '../../src/cli/parameters.ts';
import { spawnSynod, temporaryFolder } from './run.ts';

const TRACE_HEADER =
  '{"format":"synod-trace/1","system":"paxos","acceptors":["a1"],"proposers":["p1"],"learners":[]}';

test.each([
  ['history check FILE', '{:process 1 :type :invoke :f :write :value DEEP}'],
  ['history check FILE', '1\t:invoke\t:write\tDEEP'],
  ['history check FILE', '{"process":1,"type":"invoke","f":"write","value":DEEP,"time":12345678901234567}'],
  ['history check FILE', '[{"process":1,"type":"invoke","f":"write","value":DEEP}]'],
  ['trace check FILE', `${TRACE_HEADER}\n{"event":"persisted","actor":"a1","persisted":{"promised":DEEP}}`],
  ['trace check FILE --map FILE', '{"header":DEEP,"lines":[{"when":{"a":DEEP},"becomes":{"a":DEEP}}]}'],
  ['check --config FILE', '{"acceptors":DEEP}'],
  ['check --config FILE', '{"acceptors":DEEP,"acceptors":1}'],
  ['check --quorums FILE', '{"phase1":DEEP}'],
  ['replay FILE', '{"system":"paxos","configuration":{"ballots":DEEP}}'],
  ['merge FILE', '{"configuration":DEEP}'],
  ['node --config FILE', '{"nodes":DEEP}'],
])('synod %s with %j', async (command, template) => {
  const cwd = temporaryFolder();
  const runWith = (levels: number) => {
    writeFileSync(
      join(cwd, 'input.json'),
      template.replaceAll('DEEP', '['.repeat(levels) + ']'.repeat(levels)),
    );
    return spawnSynod(command.replaceAll('FILE', 'input.json').split(' '), { cwd });
  };
  expect((await runWith(490)).stderr).not.toMatch(/internal error|nested too deeply/);
  expect(await runWith(50_000)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('nested too deeply'),
  });
});

test('--param has the same limit, unless the parameter is a string', () => {
  const deep = '['.repeat(501) + ']'.repeat(501);
  expect(() => parseParameters([`a=${deep}`], { a: [] }, '--param')).toThrow('--param: nested too deeply');
  expect(parseParameters([`a=${deep}`], { a: '' }, '--param')).toEqual({ a: deep });
});
