// @ts-nocheck: tests need no annotations.
/** The warnings about functions that depend on undefined fields, or on the identity of objects. */
import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { action, actor, alone, always, choose, everyStep, system } from './helpers.ts';

async function warningsOf(design) {
  const { warnings = [] } = await check(design);
  return warnings.filter((warning) => /identity|but undefined/.test(warning));
}

/** Returns a system in which `client` sends one message, which `server` receives any number of times. */
function sending(message, behaviour, holds = () => true) {
  const client = actor('client', { state: {}, steps: { go: (_, send) => send('server', message()) } });
  const server = actor('server', behaviour);
  return system('s', { actors: [client, server], properties: [always('safe', [server], holds)] });
}

describe('a field that is undefined', () => {
  const hasNoVotes = ({ votes }) => Object.keys(votes).length === 0;

  test.each([
    ['an initial state', { ann: undefined }, () => {}],
    ['an assignment', {}, (self) => (self.votes.ann = undefined)],
    ['an object literal', {}, (self) => (self.votes = { ...self.votes, ann: undefined })],
  ])('in %s gets a warning if the keys matter', async (_, votes, vote) => {
    const behaviour = { state: { votes }, steps: { vote } };
    expect(await warningsOf(alone(behaviour, hasNoVotes))).toEqual([
      expect.stringContaining('"safe" depends on a field that is present but undefined (node.votes.ann)'),
    ]);
    expect(await warningsOf(alone(behaviour, (self) => self.votes.ann !== 'no'))).toEqual([]);
  });

  test('in a message gets a warning if a spread would erase a value with it', async () => {
    const design = sending(() => ({ type: 'patch', fields: { owner: undefined } }), {
      state: { record: { owner: 'ann' } },
      receive: { patch: (self, { fields }) => (self.record = { ...self.record, ...fields }) },
    });
    expect(await warningsOf(design)).toEqual([expect.stringContaining('(<patch message>.fields.owner)')]);
  });

  test('gets no warning if a spread only copies it', async () => {
    const steps = {
      clear: (self) => (self.record.owner = undefined),
      bump: (self) => (self.record = { ...self.record, version: 1 }),
    };
    expect(await warningsOf(alone({ state: { record: { owner: 'ann', version: 0 } }, steps }))).toEqual([]);
  });
});

describe('a comparison of objects by identity', () => {
  const put = () => ({ type: 'put', command: { id: 1 } });
  const logging = (isKnown) => ({
    state: { log: [] },
    receive: {
      put(self, { command }) {
        if (self.log.length < 2 && !isKnown(self.log, command)) self.log.push(command);
      },
    },
  });

  test('gets a warning in a property', async () => {
    const design = sending(
      put,
      logging(() => false),
      ({ log }) => new Set(log).size === log.length,
    );
    expect(await warningsOf(design)).toEqual([expect.stringContaining('"safe" compares objects')]);
  });

  test('gets a warning in a handler, unlike a comparison of fields', async () => {
    const byIdentity = logging((log, command) => log.includes(command));
    expect(await warningsOf(sending(put, byIdentity))).toEqual([
      expect.stringContaining('the handler "put" of server compares objects'),
    ]);
    const byField = logging((log, command) => log.some(({ id }) => id === command.id));
    expect(await warningsOf(sending(put, byField))).toEqual([]);
  });

  const actors = ['a', 'b'].map((name) =>
    actor(name, { state: { lock: null }, steps: { take: (self) => (self.lock = { file: 'f' }) } }),
  );
  const claiming = (property) => warningsOf(system('s', { actors, properties: [property] }));

  test('gets a warning across two actors, and across a step', async () => {
    expect(await claiming(always('apart', actors, (a, b) => !a.lock || a.lock !== b.lock))).toHaveLength(1);
    const keepsLock = ([before], [after]) => !before.lock || before.lock === after.lock;
    expect(await claiming(everyStep('kept', [actors[0]], keepsLock))).toHaveLength(1);
  });

  test('gets no warning if it only tells two actors apart', async () => {
    expect(await claiming(always('apart', actors, (a, b) => a !== b))).toEqual([]);
  });

  test('is not suspected of a handler that moves an element between two equal objects', async () => {
    const move = (self) => {
      delete self.from.token;
      self.to.token = true;
    };
    const state = { from: { token: true }, to: { token: true } };
    expect(await warningsOf(alone({ state, steps: { move } }))).toEqual([]);
  });

  test('is not suspected of a handler that writes to one of two equal objects', async () => {
    const node = actor('node', { state: { peers: [{ hasAcked: false }, { hasAcked: false }] } });
    const ack = action('ack', [node], (self) => (choose(self.peers).hasAcked = true));
    const properties = [always('two peers', [node], ({ peers }) => peers.length === 2)];
    expect(await warningsOf(system('s', { actors: [node], actions: [ack], properties }))).toEqual([]);
  });
});
