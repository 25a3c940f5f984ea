/** `assertRoles` judges the objects that a role really keeps. */
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { z as z3 } from 'zod/v3';
import * as spec from '../../spec/index.ts';
import { toFunctions } from '../../src/conformance/paxos/copied-role.ts';
import { assertRoles } from '../../src/index.ts';
import type { Any } from '../model-check/untyped.ts';

const check = (roles: Any, bounds = {}) => assertRoles('paxos', roles, { quick: true, bounds });

/** Takes a step of an acceptor by changing `memory` in place. */
function vote(self: Any, memory: Any, event: Any) {
  const before = { promised: memory.promised, accepted: memory.accepted };
  const { state, send } = spec.fire(spec.acceptor, { ...self, nacks: true }, before, event);
  return { state: Object.assign(memory, state), send };
}

/** A proposer that writes into the `promises` of `fresh()`, with `undefined` for a promise without a vote. */
const proposerOf = (fresh: () => Any, initial = fresh, keep = (_promises: Any) => ({})) => ({
  initial,
  restart: (_self: Any, { round }: Any) => ({ ...initial(), round }),
  step({ id, acceptors }: Any, state: Any, { value, message }: Any) {
    if (!message) {
      const round = state.round + 1;
      return {
        state: { ...fresh(), round, value },
        send: [{ type: 'prepare', ballot: { round, proposer: id } }],
      };
    }
    const { type, from, ballot, accepted } = message;
    if (type !== 'promise' || state.value === undefined || ballot.round !== state.round) return { state };
    state.promises[from] = accepted ?? undefined;
    if (2 * Object.keys(state.promises).length <= acceptors.length) return { state };
    const highest = spec.highest(Object.values<Any>(state.promises).filter(Boolean));
    const send = [{ type: 'accept', ballot, value: highest?.value ?? state.value }];
    return { state: { round: state.round, ...keep(state.promises) }, send };
  },
});
const createEmpty = () => ({ round: 0, promises: {} });

describe('shared references', () => {
  test('a proposer may count undefined entries, and is searched exhaustively', async () => {
    expect((await check({ proposer: proposerOf(createEmpty) })).scope?.searched).toHaveLength(1);
  });

  test('a shallow reset fails with the role, the property and then the cause', async () => {
    const empty = createEmpty();
    await expect(check({ proposer: proposerOf(() => empty) })).rejects.toThrow(
      /^[\w-]+ is violated by the proposer\.\n {2}Cause .*should wait until a quorum/s,
    );
    expect(empty).toStrictEqual(createEmpty());
  });

  test('a shallow reset from a constant that only step uses is named as the cause', async () => {
    const empty = createEmpty();
    await expect(check({ proposer: proposerOf(() => empty, createEmpty) })).rejects.toThrow('a shallow copy');
  });

  test('a shallow reset fails in a copied role too, and is refused if the copy of transition hides it', async () => {
    const initial = structuredClone(spec.proposer.initial);
    const rules: Any = spec.proposer.rules;
    const start = (...args: Any[]) => {
      const effect = rules['1a'](...args);
      return effect && { ...effect, state: { ...effect.state, promises: initial.promises } };
    };
    const collect = (context: Any, state: Any, event: Any) => {
      const effect = rules.collect(context, state, event);
      return effect && Object.assign(state.promises, effect.state.promises) && { state, send: [] };
    };
    const proposer = { ...spec.proposer, initial, rules: { ...rules, '1a': start, collect } };
    await expect(check({ proposer }, { ballots: [1, 2] })).rejects.toThrow(/^agreement is violated/);
    // Synod's own schema freezes the copy.
    const state = spec.ProposerState.extend({ promises: z.record(z.string(), spec.Proposal.nullable()) });
    await expect(check({ proposer: { ...proposer, state } }, { ballots: [1, 2] })).rejects.toThrow(
      /^assertRoles: no verdict.* changes its state in place/,
    );
  });

  test('a constant that step changes in place is new after a restart', async () => {
    const empty = { promised: null, accepted: null };
    const checkWith = (restart: Any) => check({ acceptor: { initial: () => empty, step: vote, restart } });
    expect((await checkWith((_self: Any, state: Any) => state)).verdict).toBe('holds');
    await expect(checkWith(() => empty)).rejects.toThrow(/must keep on disk.*which a restart resets/s);
  });

  test('a constant keeps its identity', async () => {
    const none = { round: 0, proposer: 'nobody' };
    const acceptor = {
      initial: () => ({ promised: null, accepted: none }),
      restart: (_self: Any, state: Any) => state,
      step: (self: Any, state: Any, event: Any) =>
        vote(self, state.accepted === none ? { ...state, accepted: null } : state, event),
    };
    expect((await check({ acceptor })).verdict).toBe('holds');
  });

  test('a state may depend on the order of keys', async () => {
    const proposer = proposerOf(createEmpty, createEmpty, (promises) => ({
      first: Object.keys(promises)[0],
    }));
    const { scope } = await check({ proposer }, { acceptors: 4, proposers: 1 });
    expect(scope?.assumed.join()).not.toContain('the order of keys');
  });
});

describe('a fake disk', () => {
  const keep = (value: Any) => value;
  const asText = { write: JSON.stringify, read: JSON.parse };
  const holdsRecord = { write: keep, read: keep };
  class Saved {}
  const holdsInstance = {
    write: (record: Any) => (record instanceof Saved ? record : Object.assign(new Saved(), record)),
    read: keep,
  };
  class PrivateDisk {
    readonly #record: Any;
    constructor(record: Any) {
      this.#record = record;
    }
    toJSON() {
      return this.#record;
    }
  }
  const holdsPrivately = {
    write: (record: Any) => new PrivateDisk(record),
    read: (disk: Any) => disk.toJSON(),
  };
  const copiesShallowly = { write: (record: Any) => ({ ...record }), read: (record: Any) => ({ ...record }) };

  /** The record has an inner object, which a shallow copy shares. */
  function checkDisk({ write, read }: Any, writesVote: boolean) {
    const boot = (disk: Any) => ({ disk, memory: read(disk) });
    const acceptor = {
      initial: () => boot(write({ inner: { promised: null, accepted: null } })),
      restart: (_self: Any, { disk }: Any) => boot(disk),
      step(self: Any, state: Any, event: Any) {
        const { send } = vote(self, state.memory.inner, event);
        if (writesVote || event.message.type === 'prepare') state.disk = write(state.memory);
        return { state, send };
      },
    };
    return check({ acceptor });
  }

  test('that holds text or null may be known to both the role and its wrapper', async () => {
    const boot = (disk: Any) => {
      const memory = { promised: JSON.parse(disk.promised), accepted: JSON.parse(disk.accepted) };
      return { disk, node: { disk, memory } };
    };
    const acceptor = {
      initial: () => boot({ promised: null, accepted: null }),
      restart: (_self: Any, { disk }: Any) => boot(disk),
      step(self: Any, state: Any, event: Any) {
        const { disk, memory } = state.node;
        const { send } = vote(self, memory, event);
        for (const field in memory) if (memory[field]) disk[field] = JSON.stringify(memory[field]);
        return { state, send };
      },
    };
    expect((await check({ acceptor })).verdict).toBe('holds');
  });

  test.each([
    ['holds text', asText],
    ['holds the record itself', holdsRecord],
    ['holds an instance', holdsInstance],
    ['holds the record privately', holdsPrivately],
    ['copies shallowly', copiesShallowly],
  ])('that %s passes if every change is written', async (_name, disk) => {
    expect((await checkDisk(disk, /* writesVote */ true)).verdict).toBe('holds');
  });

  test.each([
    ['holds text', asText, /^[\w-]+ is violated/],
    ['holds the record itself', holdsRecord, /^assertRoles: no verdict.*Let the fake disk hold text/],
    ['holds an instance', holdsInstance, /^assertRoles: no verdict.*Let the fake disk hold text/],
    ['holds the record privately', holdsPrivately, /^assertRoles: no verdict.*Let the fake disk hold text/],
    ['copies shallowly', copiesShallowly, /^assertRoles: no verdict.*Let the fake disk hold text/],
  ])('that %s does not hide a missing write', async (_name, disk, message) => {
    await expect(checkDisk(disk, /* writesVote */ false)).rejects.toThrow(message);
  });
});

describe('a class', () => {
  class PartlyPrivate {
    #promised = null;
    disk = new Map();
    get promised() {
      return this.#promised;
    }
    set promised(ballot) {
      this.#promised = ballot;
    }
    get accepted() {
      return this.disk.get(1n) ?? null;
    }
    set accepted(proposal) {
      if (proposal) this.disk.set(1n, proposal);
    }
  }
  class Shown extends PartlyPrivate {
    toJSON() {
      return this.promised;
    }
  }
  const checkClass = (Class: Any, restart = (_self: Any, state: Any) => state) =>
    check({
      acceptor: {
        initial: () => ({ node: new Class() }),
        step: (self: Any, state: Any, event: Any) => ({ ...vote(self, state.node, event), state }),
        restart,
      },
    });

  test('whose state is partly private is refused, with the path and the remedy', async () => {
    await expect(checkClass(PartlyPrivate)).rejects.toThrow(
      /cannot see the whole state.*state\.node is an instance of PartlyPrivate.*toJSON/,
    );
  });

  test('with toJSON has the states of the reference, but its verdict claims no exhaustive search', async () => {
    const { distinctStates, scope } = await checkClass(Shown);
    expect(distinctStates).toBe((await check({ acceptor: spec.acceptor })).distinctStates);
    expect(scope?.searched).toEqual([]);
    expect(scope?.notChecked.join()).toContain('state.node is an instance of Shown');
  });

  test('that loses its private field in a restart fails', async () => {
    const restart = (_self: Any, { node }: Any) => ({ node: Object.assign(new Shown(), node) });
    await expect(checkClass(Shown, restart)).rejects.toThrow('has forgotten what it must keep on disk');
  });
});

describe("a copied role's schema", () => {
  test.each(['state', 'event', 'message'] as const)('validates each %s', async (name) => {
    const schema = (spec.acceptor[name] as Any).refine(
      (value: Any) => !JSON.stringify(value).includes('v2'),
      'no v2',
    );
    await expect(check({ acceptor: { ...spec.acceptor, [name]: schema } })).rejects.toThrow('no v2');
  });

  const withoutNack = spec.Message.options.filter((each) => each !== spec.Nack) as Any;
  const checkProposerFor = (message: Any, policy = {}) => {
    const event = z.union([spec.ProposerEvent.options[0], spec.Receive.extend({ message })]);
    return assertRoles('paxos', { proposer: { ...spec.proposer, event } as Any }, { quick: true, ...policy });
  };

  test.each([
    ['a discriminated union', z.discriminatedUnion('type', withoutNack)],
    ['a union', z.union(withoutNack)],
  ])('may leave out the nack with %s', async (_name, message) => {
    expect((await checkProposerFor(message)).scope?.notChecked.join()).toContain('nack');
  });

  test('gets a warning if a predicate rejects the nack, which may be a mistake', async () => {
    const message = spec.Message.refine(({ type }) => type !== 'nack');
    await expect(checkProposerFor(message)).rejects.toThrow(/rejects a nack.*\[fails-on-nack\]/);
    const accepted = await checkProposerFor(message, { acceptedWarnings: ['fails-on-nack'] });
    expect(accepted).toMatchObject({ verdict: 'holds', acceptedWarnings: ['fails-on-nack'] });
  });

  test('is not given the nack that a union of Zod 3 rejects', () => {
    const ofType = (type: string) => z3.object({ message: z3.object({ type: z3.literal(type) }) });
    const role: Any = { event: z3.union([ofType('prepare'), ofType('promise')]) };
    const nack = { type: 'receive', message: { type: 'nack' } };
    expect(toFunctions(role).step({} as Any, 'idle', nack)).toEqual({ state: 'idle' });
  });

  test('must accept every nack if it lists the nack', async () => {
    const nack = spec.Nack.extend({ from: z.literal('a1') });
    await expect(checkProposerFor(z.union([...withoutNack, nack]))).rejects.toThrow(
      'does not fit its own event schema',
    );
  });

  test('drops a field inside a Map too', () => {
    const state = z.object({ votes: z.map(z.string(), z.object({})) });
    const role: Any = { state, initial: { votes: new Map([['a1', { value: 'x' }]]) } };
    expect(toFunctions(role).initial({} as Any)).toEqual({ votes: new Map([['a1', {}]]) });
  });

  test('drops a field that it does not list, as in transition', async () => {
    const state = spec.AcceptorState.transform((each) => ({ ...each, accepted: null }));
    await expect(check({ acceptor: { ...spec.acceptor, state } })).rejects.toThrow(/^agreement is violated/);
  });
});

test.each(['initial', 'step', 'restart'])('an async %s is refused with a link', async (name) => {
  const acceptor = { ...proposerOf(createEmpty), initial: () => ({ ...spec.acceptor.initial }), step: vote };
  await expect(
    check({ acceptor: { ...acceptor, [name]: () => Promise.reject(new Error('late')) } }, { crashes: 1 }),
  ).rejects.toThrow(/^assertRoles: the acceptor returns a promise.*\/async-roles\.md$/);
});
