/** The mistakes that even a quick check with a single random walk must catch. */
import { describe, expect, test } from 'vitest';
import * as spec from '../../../spec/index.ts';
import { toFunctions } from '../../../src/conformance/paxos/copied-role.ts';
import { assertRoles } from '../../../src/index.ts';
import type { Any } from '../../model-check/untyped.ts';

const ROLES: Any = {
  paxos: { acceptor: spec.acceptor, proposer: spec.proposer, learner: spec.learner },
  'multi-paxos': {
    acceptor: spec.plainAcceptor,
    leader: spec.plainLeader,
    replica: spec.plainReplicaOf({
      initial: '',
      apply: (log: string, operation: string) => ({ state: log + operation, reply: log + operation }),
    }),
  },
};

/** Checks Synod's role with some functions replaced. The first search has one ballot, so it shows nothing. */
function check(system: Any, name: string, edit: (role: Any) => object) {
  const role = toFunctions(ROLES[system][name]);
  const bounds = system === 'paxos' ? { proposers: 1 } : { leaders: 1, slots: 1 };
  return assertRoles(system, { [name]: { ...role, ...edit(role) } }, { quick: true, walks: 1, bounds });
}

const mapStrings = (value: unknown, change: (text: string) => string) =>
  JSON.parse(JSON.stringify(value), (_key, each) => (typeof each === 'string' ? change(each) : each));

describe.each(['paxos', 'multi-paxos'])('an acceptor of %s', (system) => {
  test('fails if its vote does not raise its promise', async () => {
    const checked = check(system, 'acceptor', (role) => ({
      step(self: Any, state: Any, event: Any) {
        const outcome = role.step(self, state, event);
        const { promised } = event.message.type === 'accept' ? state : outcome.state;
        return { ...outcome, state: { ...outcome.state, promised } };
      },
    }));
    await expect(checked).rejects.toThrow(/^reports-votes is violated/);
  });

  test('fails if its vote raises its promise only in memory', async () => {
    const checked = check(system, 'acceptor', (role) => ({
      initial: (self: Any) => ({ memory: role.initial(self), written: null }),
      restart: (_self: Any, { memory, written }: Any) => ({
        memory: { ...memory, promised: written },
        written,
      }),
      step(self: Any, { memory, written }: Any, event: Any) {
        const { state, send = [] } = role.step(self, memory, event);
        const hasPromised = send.some(({ type }: Any) => type === 'promise');
        return { state: { memory: state, written: hasPromised ? state.promised : written }, send };
      },
    }));
    await expect(checked).rejects.toThrow(/^reports-votes is violated/);
  });
});

describe.each([
  ['at 255 characters', (text: string) => text.slice(0, 255), { maxValueBytes: 255 }],
  ['at U+0000', (text: string) => text.split('\0')[0]!, { noNulInValues: true }],
])('a value that is cut %s', (_name, cut, limit) => {
  test.each([
    ['paxos', 'acceptor'],
    ['paxos', 'learner'],
    ['multi-paxos', 'acceptor'],
    ['multi-paxos', 'replica'],
  ])('on the disk fails the %s %s', async (system, name) => {
    const checked = check(system, name, (role) => ({
      restart: (self: Any, state: Any) => mapStrings(role.restart(self, state), cut),
    }));
    await expect(checked).rejects.toThrow(/^[\w-]+ is violated/);
  });

  test.each([
    ['paxos', 'proposer'],
    ['multi-paxos', 'leader'],
  ])('in a message fails the %s %s', async (system, name) => {
    const checked = check(system, name, (role) => ({
      step: (self: Any, state: Any, event: Any) => role.step(self, state, mapStrings(event, cut)),
    }));
    await expect(checked).rejects.toThrow(/^[\w-]+ is violated/);
  });

  const refuse = (value: unknown) =>
    mapStrings(value, (text) => {
      if (cut(text) !== text) throw new Error('unsupported value');
      return text;
    });

  test('may be refused only by a role that declares its limit, which the report assumes', async () => {
    const checkWith = (declared: object) =>
      check('paxos', 'acceptor', (role) => ({
        ...declared,
        step: (self: Any, state: Any, event: Any) => role.step(self, state, refuse(event)),
      }));
    await expect(checkWith({})).rejects.toThrow(`as in ${JSON.stringify(limit).slice(1, -1)},`);
    expect((await checkWith(limit)).scope?.assumed.join()).toContain(Object.keys(limit)[0]);
  });

  test('must not be refused only when it is read from the disk', async () => {
    const checked = check('paxos', 'acceptor', () => ({
      restart: (_self: Any, state: Any) => refuse(state),
    }));
    await expect(checked).rejects.toThrow(/^well-behaved is violated/);
  });
});
