import { pino } from 'pino';
import { expect, test } from 'vitest';
import { createLogs, withoutRepeatedLines } from '../../../src/node/runtime/logs.ts';

test('a repeated warning is logged once a minute, and again after the state changes', () => {
  const lines: string[] = [];
  let time = 0;
  const write = (line: string) => void lines.push(`${JSON.parse(line).level} ${JSON.parse(line).msg}`);
  const { log, warn } = withoutRepeatedLines(createLogs(pino({}, { write })), () => time);
  for (; time < 120_000; time += 2000) warn('cannot connect', { peer: 'n2', reason: 'refused' });
  expect(lines).toEqual(['40 cannot connect', '40 cannot connect']);
  warn('cannot connect', { peer: 'n3', reason: 'refused' });
  log('connected', { peer: 'n2' });
  warn('cannot connect', { peer: 'n2', reason: 'refused' });
  expect(lines.slice(2)).toEqual(['40 cannot connect', '30 connected', '40 cannot connect']);
});
