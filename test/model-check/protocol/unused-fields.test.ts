import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import type { Any, AnyBehaviour } from '../untyped.ts';
import { actor, always, system } from './helpers.ts';

/** Returns the warnings about fields for a server that receives a `prepare` with a ballot, and a `read` without. */
async function listFieldWarnings(behaviour: Partial<AnyBehaviour>) {
  const client = actor('client', {
    state: { isDone: false },
    steps: {
      start(self, send) {
        if (self.isDone) return;
        self.isDone = true;
        send('server', { type: 'prepare', ballot: 1 });
        send('server', { type: 'read' });
      },
    },
  });
  const server = actor('server', {
    state: { ballot: 0, reads: 0 },
    ...behaviour,
    receive: {
      prepare: (self, { ballot }) => (self.ballot = ballot),
      read: (self) => (self.reads = 1),
      ...behaviour.receive,
    },
  });
  const properties = [always('few reads', [server], ({ reads }) => reads < 2)];
  const report = await check(system('fields', { actors: [client, server], links: 'unordered', properties }));
  return (report.warnings ?? []).filter((text) => text.includes('never has a value'));
}

function handleBoth(self: Any, { type, ballot }: Any) {
  if (type === 'read') self.reads = 1;
  else self.ballot = ballot;
}

function countUp(self: Any, { ballot }: Any) {
  self.reads = 1;
  while (self.ballot < ballot) self.ballot += 1;
}

function advanceRing(self: Any, { ballot }: Any) {
  if (ballot === undefined) return;
  while (self.ballot !== ballot) self.ballot = (self.ballot + 1) % 4;
}

function addEntries(self: Any, { type, ballot }: Any) {
  const entries = type === 'prepare' ? ['x'] : [];
  while (self.ballot < ballot) self.ballot += entries.length;
}

function callHelper(self: Any, message: Any) {
  addEntries(self, message);
}

const helpers = { addEntries };
function callMethod(self: Any, message: Any) {
  helpers.addEntries(self, message);
}

/** This is how Vitest calls an imported function. */
const callImport = new Function(
  'helpers',
  'return function callImport(self, m) { (0, helpers.addEntries)(self, m); }',
)(helpers);

function callInTemplate(self: Any, message: Any) {
  return `${addEntries(self, message)}`;
}

function truncate(self: Any, { ballot }: Any) {
  const log = [1, 2];
  while (log.length > ballot) log.pop();
  self.ballot = log.length;
}

test.each<[string, Partial<AnyBehaviour>]>([
  [
    'accepts',
    { accepts: (self, { type, ballot }) => (type === 'read' ? self.ballot > 0 : ballot > self.ballot) },
  ],
  [
    'a function that calls a method',
    { accepts: (self, { type, ballot }) => type.startsWith('read') || ballot > self.ballot },
  ],
  ['a handler of two types', { receive: { prepare: handleBoth, read: handleBoth } }],
  // @ts-expect-error TypeScript notices the unused field too.
  // biome-ignore lint/correctness/noUnusedFunctionParameters: The unused field is what is tested.
  ['a handler of one type', { receive: { read: (self, { reads }) => (self.reads = 1) } }],
])('a field that is named but not used causes no warning in %s', async (_, behaviour) => {
  expect(await listFieldWarnings(behaviour)).toEqual([]);
});

test.each<[string, Partial<AnyBehaviour>, string]>([
  [
    'is misspelt',
    { accepts: (_, { type, balot }) => type === 'read' || balot !== 2 },
    'did you mean "ballot"?',
  ],
  [
    'is used for a type that lacks it',
    { accepts: (self, { ballot }) => ballot > self.ballot },
    '"accepts" of server reads "ballot" of the message "read"',
  ],
  [
    'the sender has forgotten, and that no explored value would change,',
    { accepts: (_, { ballot }) => !(ballot > 5) },
    '"accepts" of server reads "ballot" of the message "read"',
  ],
  ...[
    countUp,
    truncate,
    advanceRing,
    addEntries,
    callHelper,
    callMethod,
    callImport,
    callInTemplate,
    addEntries.bind(null),
  ].map((handler): [string, Partial<AnyBehaviour>, string] => [
    `ends the loop of ${handler.name}`,
    { receive: { prepare: handler, read: handler } },
    'reads "ballot" of the message "read"',
  ]),
  [
    'ends a loop in accepts',
    { accepts: (self, message) => addEntries({ ...self }, message) === undefined },
    '"accepts" of server reads "ballot" of the message "read"',
  ],
  [
    'a handler spreads',
    { receive: { read: (self, { ballot }) => (self.reads = Object.keys({ ...ballot }).length) } },
    'the handler "read" of server reads "ballot" of the message "read"',
  ],
  [
    'a handler uses only in a rare branch',
    { receive: { read: (self, { ballot }) => (self.reads = ballot === 7 ? 0 : 1) } },
    'the handler "read" of server reads "ballot" of the message "read"',
  ],
])('a field that %s still causes a warning', async (_, behaviour, text) => {
  expect(await listFieldWarnings(behaviour)).toContainEqual(expect.stringContaining(text));
});
