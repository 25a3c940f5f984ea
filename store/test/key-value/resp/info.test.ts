import { expect, test } from 'vitest';
import { formatInfo, type InfoSection } from '../../../src/key-value/resp/info.ts';

const SECTIONS: readonly InfoSection[] = [
  { title: 'Server', fields: { process_id: 7, leader: '' } },
  { title: 'Keyspace', fields: { db0: 'keys=2' } },
];
const SERVER = '# Server\r\nprocess_id:7\r\nleader:\r\n\r\n';
const KEYSPACE = '# Keyspace\r\ndb0:keys=2\r\n';

test.each<[string[], string]>([
  [[], SERVER + KEYSPACE],
  [['Everything'], SERVER + KEYSPACE],
  [['keyspace', 'server'], SERVER + KEYSPACE],
  [['SERVER'], SERVER],
  [['keyspace'], KEYSPACE],
  [['memory'], ''],
])('INFO %j selects sections by title and keeps their order', (names, text) => {
  expect(formatInfo(SECTIONS, names)).toBe(text);
});
