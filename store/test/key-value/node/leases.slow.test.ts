import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Scheduler } from '../../../../src/simulation/scheduler.ts';
import { budget } from '../../../../test/budget.ts';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { decodeReplies, encodeCommands } from '../../../src/key-value/machine/encoding.ts';
import { store } from '../../../src/key-value/machine/machine.ts';
import {
  estimateStateBytes,
  leaseOf,
  type StoreState,
  valuesOf,
  withKey,
} from '../../../src/key-value/machine/state.ts';
import { Leases } from '../../../src/key-value/node/leases.ts';
import { Cluster, get } from './cluster.ts';

const key = fc.constantFrom('a', 'b', '\u00ff');
const value = fc.constantFrom('1', '2', '');
const condition = fc.oneof(
  fc.constantFrom('absent' as const, 'present' as const),
  value.map((equals) => ({ equals })),
  value.map((differs) => ({ differs })),
);
const optional = <T>(of: fc.Arbitrary<T>) => fc.option(of, { nil: undefined });
const lasts = fc.integer({ min: 1, max: 3 });
const lastsOrNot = fc.integer({ min: 0, max: 3 });

const command: fc.Arbitrary<StoreCommand> = fc.oneof(
  fc.record({ op: fc.constant('get' as const), key }),
  fc.record({ op: fc.constant('set' as const), key, value }),
  fc.record({ op: fc.constant('incr' as const), key }),
  fc.record({ op: fc.constant('del' as const), keys: fc.array(key, { maxLength: 2 }) }),
  fc.record({
    op: fc.constant('put' as const),
    key,
    value,
    if: optional(condition),
    get: optional(fc.boolean()),
    lasts: optional(fc.oneof(lastsOrNot, fc.constant('keep' as const))),
  }),
  fc.record({ op: fc.constant('remove' as const), key, if: condition }),
  fc.record({
    op: fc.constant('lease' as const),
    key,
    lasts: fc.option(lastsOrNot),
    if: optional(condition),
    leased: optional(fc.boolean()),
    rest: optional(fc.record({ number: fc.integer({ min: 1, max: 6 }), left: fc.nat(2) })),
  }),
  fc.record({ op: fc.constant('lease-of' as const), key }),
  fc.record({
    op: fc.constant('end-leases' as const),
    leases: fc.array(fc.record({ key, number: fc.integer({ min: 1, max: 6 }), passed: lasts }), {
      maxLength: 3,
    }),
  }),
  fc.record({ op: fc.constant('watch' as const), client: fc.constantFrom('c', 'd'), keys: fc.array(key) }),
  fc.record({
    op: fc.constant('unwatch' as const),
    client: fc.constantFrom('c', 'd'),
    keys: fc.array(key),
    guards: fc.nat(2),
  }),
);

/** A reference model of the store: a Map of values and numbered leases, and a Set of watches. */
class Plain {
  private readonly entries = new Map<string, { value: string; lease?: { number: number; lasts: number } }>();
  private readonly watched = new Set<string>();
  private granted = 0;

  private write(name: string, written: string | null, lasting?: number | 'keep' | null) {
    for (const client of ['c', 'd']) this.watched.delete(`${client} ${name}`);
    const old = this.entries.get(name)?.lease;
    const lease = typeof lasting === 'number' ? { number: ++this.granted, lasts: lasting } : undefined;
    const kept = lasting === 'keep' ? old : lease;
    if (written === null) this.entries.delete(name);
    else this.entries.set(name, { value: written, ...(kept ? { lease: kept } : {}) });
  }

  private fits(name: string, of: unknown): boolean {
    const present = this.entries.get(name)?.value;
    if (of === undefined) return true;
    if (of === 'absent') return present === undefined;
    if (of === 'present') return present !== undefined;
    const { equals, differs } = of as { equals?: string; differs?: string };
    return equals === undefined ? present !== differs : present === equals;
  }

  run(commands: readonly StoreCommand[]): unknown[] {
    const replies: unknown[] = [];
    let skip = 0;
    for (const each of commands) {
      if (skip > 0) {
        skip--;
        replies.push(null);
        continue;
      }
      const reply = this.one(each);
      replies.push(reply);
      if (each.op === 'unwatch' && reply === 0) skip = each.guards;
    }
    return replies;
  }

  private one(each: StoreCommand): unknown {
    const entry = 'key' in each ? this.entries.get(each.key) : undefined;
    switch (each.op) {
      case 'get':
        return entry?.value ?? null;
      case 'set':
        this.write(each.key, each.value);
        return { ok: true };
      case 'incr': {
        const before = entry?.value ?? '0';
        if (before === '') return { error: 'ERR value is not an integer or out of range' };
        this.write(each.key, String(Number(before) + 1), 'keep');
        return String(Number(before) + 1);
      }
      case 'del': {
        const there = [...new Set(each.keys)].filter((name) => this.entries.has(name));
        for (const name of there) this.write(name, null);
        return there.length;
      }
      case 'put': {
        const fits = this.fits(each.key, each.if);
        if (fits && each.lasts !== 0) this.write(each.key, each.value, each.lasts);
        if (fits && each.lasts === 0 && entry) this.write(each.key, null);
        if (each.get) return entry?.value ?? null;
        return fits ? { ok: true } : null;
      }
      case 'remove': {
        const fits = entry !== undefined && this.fits(each.key, each.if);
        if (fits) this.write(each.key, null);
        return entry ? Number(fits) : null;
      }
      case 'lease': {
        const isLeased = each.leased === undefined || each.leased === (entry?.lease !== undefined);
        const fits = entry !== undefined && isLeased && this.fits(each.key, each.if);
        if (!fits) return 0;
        const present = entry.lease;
        let most = each.lasts;
        if (most !== null && each.rest && present)
          most += present.number === each.rest.number ? each.rest.left : present.lasts;
        this.write(each.key, most === 0 ? null : entry.value, most || null);
        return 1;
      }
      case 'lease-of':
        if (!entry) return null;
        return entry.lease ? [String(entry.lease.number), String(entry.lease.lasts)] : [];
      case 'end-leases': {
        const over = each.leases.filter(({ key: name, number, passed }) => {
          const lease = this.entries.get(name)?.lease;
          return lease !== undefined && lease.number === number && lease.lasts <= passed;
        });
        for (const name of new Set(over.map((end) => end.key))) this.write(name, null);
        return over.length;
      }
      case 'watch':
        for (const name of each.keys) this.watched.add(`${each.client} ${name}`);
        return { ok: true };
      case 'unwatch': {
        const names = each.keys.map((name) => `${each.client} ${name}`);
        const unchanged = names.every((name) => this.watched.has(name));
        for (const name of names) this.watched.delete(name);
        return unchanged ? 1 : 0;
      }
      default:
        throw new TypeError(each.op);
    }
  }
}

describe('the store with leases', () => {
  test('matches a reference model, and its state can be rebuilt from its rows', async () => {
    const notRepeated = fc.array(fc.array(command, { maxLength: 12 }), { maxLength: 4 });
    await fc.assert(
      fc.property(notRepeated, (batches) => {
        const plain = new Plain();
        let state: StoreState = store.initial;
        for (const batch of batches) {
          const sent = JSON.parse(encodeCommands(batch)) as StoreCommand[];
          const { state: after, reply } = store.apply(state as typeof store.initial, encodeCommands(batch));
          expect(decodeReplies(reply)).toEqual(plain.run(sent));
          const same = store.withChanges(
            state as typeof store.initial,
            store.changes(state as typeof after, after),
          );
          expect(same).toEqual(after);
          expect(store.withChanges(store.initial, store.changes(store.initial, after))).toEqual(after);
          state = after;
        }
      }),
      { numRuns: budget({ ci: 100, night: 400 }) },
    );
  });

  test('keeps the plain map format of earlier versions while it has no leases', () => {
    const plain = withKey(null, 'k', 'v');
    expect(valuesOf(plain)).toBe(plain);
    const watched = store.apply(
      plain as typeof store.initial,
      encodeCommands([
        { op: 'watch', client: 'c', keys: ['k'] },
        { op: 'unwatch', client: 'c', keys: ['k'], guards: 0 },
      ]),
    );
    expect(watched.state).toEqual(plain);
  });

  test('includes leases in its memory estimate', () => {
    const plain = withKey(null, 'k', 'v') as typeof store.initial;
    const leased = withKey(null, 'k', 'v', 1000) as typeof store.initial;
    expect(estimateStateBytes(leased)).toBeGreaterThan(3 * estimateStateBytes(plain));
  });

  test('drops all watches when there are too many', () => {
    const keys = Array.from({ length: 10_000 }, (_, at) => `k${at}`);
    const watch = (client: string, names: readonly string[]): StoreCommand => ({
      op: 'watch',
      client,
      keys: names,
    });
    const guard: StoreCommand = { op: 'unwatch', client: 'dead', keys: ['k1'], guards: 0 };
    const { state } = store.apply(null, encodeCommands([watch('dead', keys)]));
    expect(decodeReplies(store.apply(state, encodeCommands([guard])).reply)).toEqual([1]);
    expect(decodeReplies(store.apply(state, encodeCommands([watch('c', ['x']), guard])).reply)).toEqual([
      { ok: true },
      0,
    ]);
  });
});

describe('the time of leases on a node', () => {
  const MAX_BYTES = 100_000;
  let now = 0;
  const clock = { now: () => now, after: () => () => {} };
  const begin = () => {
    now = 1000.4;
    return new Leases(clock);
  };

  test('counts from when the replica applies a lease, and proposes its end no earlier', () => {
    const leases = begin();
    const state = withKey(null, 'lock', 'v', 100);
    leases.update(state);
    expect(leases.maxTimeLeft('lock')).toEqual({ number: 1, left: 100 });
    now += 99.9;
    expect(leases.collectExpired(MAX_BYTES)).toEqual([]);
    now += 2;
    expect(leases.collectExpired(MAX_BYTES)).toEqual([{ key: 'lock', number: 1, passed: 101 }]);
    expect(leases.maxTimeLeft('lock')).toEqual({ number: 1, left: 0 });
    // The lease stays due until the log removes the key.
    expect(leases.collectExpired(MAX_BYTES)).toHaveLength(1);
    leases.update(withKey(state, 'lock', null));
    expect(leases.collectExpired(MAX_BYTES)).toEqual([]);
    expect(leases.maxTimeLeft('lock')).toBeUndefined();
  });

  test('restarts with a new lease number on each renewal, even a shorter one', () => {
    const leases = begin();
    const long = withKey(null, 'lock', 'v', 1000);
    leases.update(long);
    now += 900;
    const short = withKey(long, 'lock', 'v', 50);
    leases.update(short);
    now += 52.25;
    expect(leases.collectExpired(MAX_BYTES)).toEqual([{ key: 'lock', number: 2, passed: 52 }]);
    const renewed = withKey(short, 'lock', 'v', 500);
    leases.update(renewed);
    expect(leases.collectExpired(MAX_BYTES)).toEqual([]);
    now += 499;
    expect(leases.collectExpired(MAX_BYTES)).toEqual([]);
    expect(leases.maxTimeLeft('lock')).toEqual({ number: 3, left: 1 });
    now += 3.5;
    expect(leases.collectExpired(MAX_BYTES)).toEqual([{ key: 'lock', number: 3, passed: 502 }]);
  });

  test('does not accumulate timers for keys that are deleted before they expire', () => {
    const queue = new Scheduler();
    const leases = new Leases(clock, queue);
    let state: StoreState = withKey(null, 'lock', 'v', 100_000);
    for (let at = 0; at < 5000; at++) {
      state = withKey(state, `session ${at}`, 'v', 90_000);
      leases.update(state);
      state = withKey(state, `session ${at}`, null);
      leases.update(state);
    }
    expect(queue.size).toBeLessThan(2000);
    now += 100_002;
    expect(leases.collectExpired(MAX_BYTES)).toEqual([{ key: 'lock', number: 1, passed: 100_002 }]);
  });

  test('never proposes an expiry too early because of fractional milliseconds', async () => {
    await fc.assert(
      fc.property(fc.double({ min: 0, max: 1e9, noNaN: true }), lasts, (start, duration) => {
        now = start;
        const leases = new Leases(clock);
        const state = withKey(null, 'k', 'v', duration);
        leases.update(state);
        for (let step = 0; leases.collectExpired(MAX_BYTES).length === 0; step++) {
          expect(step).toBeLessThan(100);
          now += 0.3;
        }
        const [end] = leases.collectExpired(MAX_BYTES);
        expect(end?.passed).toBeGreaterThanOrEqual(leaseOf(state, 'k')?.lasts as number);
      }),
    );
  });
});

describe('nodes', () => {
  const lock = (value: string, lasts: number): StoreCommand => ({
    op: 'put',
    key: 'lock',
    value,
    if: 'absent',
    lasts,
  });

  test('end a lease when its time has passed, not before', async () => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    for (const id of cluster.nodes) {
      const since = cluster.scheduler.now;
      expect(cluster.ask(id, lock(id, 300), lock('other', 300))).toEqual([{ ok: true }, null]);
      cluster.until(() => cluster.ask(id, get('lock'))[0] === null);
      expect(cluster.scheduler.now - since).toBeGreaterThanOrEqual(300);
      expect(cluster.scheduler.now - since).toBeLessThan(400);
    }
  });

  test('do not end a lease early when the leader restarts', async () => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    const first = cluster.leader()?.id as string;
    const [other = ''] = cluster.nodes.filter((id) => id !== first);
    const since = cluster.scheduler.now;
    cluster.ask(other, lock('v', 2000));
    cluster.advance(1000);
    cluster.crash(first);
    await cluster.start(first);
    cluster.until(() => cluster.leader() !== undefined);
    cluster.until(() => cluster.ask(other, get('lock'))[0] === null);
    expect(cluster.scheduler.now - since).toBeGreaterThanOrEqual(2000);
    // The current leader may have started to count again at its restart.
    expect(cluster.scheduler.now - since).toBeLessThan(4000);
    expect(cluster.ask(first, get('lock'))).toEqual([null]);
  });
});
