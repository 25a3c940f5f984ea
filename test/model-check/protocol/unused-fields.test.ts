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
        send('server', { type: 'prepare', ballot: 7 });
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

const isHigher = (ballot: number, self: Any) => ballot > self.ballot;

function isWanted(_: Any, { ballot }: Any) {
  return !isWanted.isPicky || ballot !== 7;
}
isWanted.isPicky = true;

function countUp(self: Any, { ballot }: Any) {
  self.reads = 1;
  while (self.ballot < ballot) self.ballot += 1;
}

function advanceRing(self: Any, { ballot }: Any) {
  if (ballot === undefined) return;
  while (self.ballot !== ballot) self.ballot = (self.ballot + 1) % 8;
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

const roles: Any = { follower: addEntries };
function callTable(self: Any, { type, ballot }: Any) {
  roles[self.role ?? 'follower'](self, { type, ballot });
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
  [
    'a method with a default and a comment',
    {
      accepts(self, /* Only prepare has a ballot. */ { type, ballot = 0 }) {
        return type === 'read' ? Math.max(self.ballot, 0) > 0 : isHigher(ballot, self);
      },
    },
  ],
  ['an actor that crashes', { crash: () => {}, receive: { prepare: handleBoth, read: handleBoth } }],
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
  [
    'is compared with the value of another message',
    { accepts: (_, { ballot }) => ballot !== 7 },
    '"accepts" of server reads "ballot" of the message "read"',
  ],
  [
    'is used in a try block',
    {
      accepts(_, { ballot }) {
        try {
          return ballot !== 7;
        } catch {
          return true;
        }
      },
    },
    '"accepts" of server reads "ballot" of the message "read"',
  ],
  [
    'is used through arguments',
    {
      accepts: new Function(
        "return function (_, { type, ballot }) { return type === 'read' ? arguments[1].ballot !== 7 : ballot > 0; }",
      )(),
    },
    '"accepts" of server reads "ballot" of the message "read"',
  ],
  [
    'is used if a property of the function says so',
    { accepts: isWanted },
    '"accepts" of server reads "ballot" of the message "read"',
  ],
  [
    'is used under another name',
    { accepts: (_, { ballot: round }) => round !== 7 },
    '"accepts" of server reads "ballot" of the message "read"',
  ],
  [
    'is used after a call of a helper',
    { accepts: (self, { type, ballot }) => (type === 'read' && isHigher(0, self)) || ballot !== 7 },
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
    callTable,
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

test('the warning about a field of another type gives a remedy that works', async () => {
  const isRead = (type: string) => type === 'read';
  expect(await listFieldWarnings({ accepts: (_, { ballot }) => ballot > 0 })).toEqual([
    expect.stringContaining('write message.ballot'),
  ]);
  expect(await listFieldWarnings({ accepts: (_, { type, ballot }) => isRead(type) || ballot > 0 })).toEqual(
    [],
  );
  expect(
    await listFieldWarnings({ accepts: (_, message) => isRead(message.type) || message.ballot > 0 }),
  ).toEqual([]);
});

test('the warning about a field of no type does not blame destructuring', async () => {
  const [warning] = await listFieldWarnings({ accepts: (_, { term }) => term !== 1 });
  expect(warning).toMatch(/never has a value$/);
});

/** The server counts to `limit`, and uses the ballot of a `read` only at `countOfUse`. */
function listWarningsOfCounter(limit: number, countOfUse: number) {
  return listFieldWarnings({
    state: { ballot: 0, reads: 0, count: 0, countOfUse },
    steps: { count: (self) => (self.count = Math.min(self.count + 1, limit)) },
    accepts: (self, { type, ballot }) => (type === 'read' && self.count !== self.countOfUse) || ballot !== 7,
  });
}

test('a field causes a warning if one of many states uses it', async () => {
  expect(await listWarningsOfCounter(500, 337)).toHaveLength(1);
  expect(await listWarningsOfCounter(500, -1)).toEqual([]);
});
