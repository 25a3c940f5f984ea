/** The kernel in tests: from the first state on, and in little memory. */
import { onTestFinished, vi } from 'vitest';
import { Kernel } from '../../../model-check/kernel/kernel.ts';
import { Rounds } from '../../../model-check/kernel/rounds.ts';
import { Stripes } from '../../../model-check/kernel/stripes.ts';
import type { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { hashState, keyToState } from '../../../model-check/states/hash.ts';
import { SEGMENT_COUNT } from '../../../model-check/states/shape.ts';
import type { Envelope } from '../../../model-check/system/system.ts';
import type { Tuning } from '../../../model-check/tables/tuning.ts';
import { AbstractConfiguration, lamportPaxos, PaxosConfiguration, paxos } from '../../../spec/index.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import { budget } from '../../budget.ts';

const MEBI = 2 ** 20;

export const noKernel: Partial<Tuning> = { minKernelStates: Infinity };

/** The kernel starts at the first state, in a memory that suffices for small systems, and with a tiny cache. */
export const little: Partial<Tuning> = {
  usesSlotSearch: false,
  minKernelStates: 1,
  maxKernelBytes: 256 * MEBI,
  minKernelBytes: MEBI,
  checkCacheEntries: 4,
};

/** Several threads have room, and take part in every round. */
export const shared: Partial<Tuning> = { ...little, maxKernelBytes: 2 ** 30, minParallelStates: 1 };

export const lamport = (ballots: number): AnySystem => lamportPaxos(AbstractConfiguration.parse({ ballots }));

/** Systems that are explored with a kernel and without, and whether with symmetry. */
export const familiar: [name: string, symmetric: boolean, system: AnySystem][] = [
  ['lamport-paxos', false, lamport(2)],
  ['paxos', false, paxos(PaxosConfiguration.parse({ learners: 1 }))],
  ['paxos with crashes', false, paxos(PaxosConfiguration.parse({ crashes: budget({ ci: 1, night: 2 }) }))],
  ['lamport-paxos with symmetry', true, lamport(budget({ ci: 2, night: 3 }))],
  [
    'paxos with crashes and symmetry',
    true,
    paxos(PaxosConfiguration.parse({ crashes: budget({ ci: 1, night: 2 }) })),
  ],
];

/** Until the end of the test, a segment of the state set may use this many bytes of its stripe. */
export function withStripes(stripeBytes: number): void {
  const { hasRoomFor } = Stripes.prototype;
  const spy = vi.spyOn(Stripes.prototype, 'hasRoomFor').mockImplementation(function (this: Stripes, more) {
    return hasRoomFor.call(Object.assign(this, { stripeBytes }), more);
  });
  onTestFinished(() => spy.mockRestore());
}

/** Counts the rounds of several threads, and the states that are expanded in them, until the end of the test. */
export function roundWork(): { rounds: number; states: number } {
  const work = { rounds: 0, states: 0 };
  const { add } = Rounds.prototype;
  const spy = vi.spyOn(Rounds.prototype, 'add').mockImplementation(function (this: Rounds) {
    const states = add.call(this);
    if (this.blocks.threads === 1) return states;
    work.rounds += 1;
    work.states += states;
    return states;
  });
  onTestFinished(() => spy.mockRestore());
  return work;
}

/** Counts the states that kernels expand, until the end of the test. */
export function kernelWork(): { states: number } {
  const work = { states: 0 };
  const { expand } = Kernel.prototype;
  const spy = vi.spyOn(Kernel.prototype, 'expand').mockImplementation(function (
    this: Kernel,
    queue,
    from,
    end,
  ) {
    const reached = expand.call(this, queue, from, end);
    work.states += reached - from;
    return reached;
  });
  onTestFinished(() => spy.mockRestore());
  return work;
}

/** All that a search knows at the end: whatever it is that expands the states, it must be the same to the last word. */
export function everything<S, M extends Envelope, E>(search: BreadthFirstSearch<S, M, E>) {
  const { states, queue, levels, transitions, represented, checker, tabulation, layout } = search;
  const words = (pieces: Iterable<Int32Array>) => {
    let [count, digest] = [0, 0];
    for (const piece of pieces)
      for (const word of piece) {
        count += 1;
        digest = Math.imul(digest ^ word, 0x85ebca6b) ^ (digest >>> 15);
      }
    return `${count} words, ${digest}`;
  };
  // Unpacked: the order in which fields gain bits depends on when the kernel's tables are updated.
  const locals = new Int32Array(layout.fields);
  function* records() {
    const record = new Int32Array(queue.recordWords);
    for (let index = 0; index < queue.size; index++) {
      layout.unpack(queue.read(index, record), 0, locals);
      yield locals;
      yield record.subarray(-1);
    }
  }
  let set = 0;
  for (let segment = 0; segment < SEGMENT_COUNT; segment++)
    for (const keys of states.keys(segment))
      for (let at = 0; at < keys.length; at += layout.words) {
        keyToState(keys, at, layout.words);
        layout.unpack(keys, at, locals);
        set += hashState(locals, 0, locals.length);
      }
  const { data, length } = tabulation.replayLog?.entries ?? { data: new Int32Array(), length: 0 };
  // In any order: a round calls the system for all of its states before it checks properties.
  const entries: string[] = [];
  for (let at = 0; at < length; at += 2 + (data[at + 1] as number))
    entries.push(data.subarray(at, at + 2 + (data[at + 1] as number)).join());
  return {
    ...{ levels, transitions, represented, size: states.size },
    calls: search.gateway.transitionCalls,
    keys: words([
      Int32Array.from(tabulation.actorIndexes.data),
      Int32Array.from(tabulation.targetLocals.data),
    ]),
    found: [...checker.properties, ...checker.coverageGoals].map(({ depth }) => depth),
    set,
    queue: words(records()),
    replayLog: entries.sort(),
  };
}

/**
 * Runs a search twice, to its end or as far as `maxStates` states. The second time, the tables are complete, so a
 * kernel that starts at the first state expands every state.
 */
export function again<S, M extends Envelope, E>(search: BreadthFirstSearch<S, M, E>, maxStates = Infinity) {
  const run = () => {
    while (!search.done && search.size <= maxStates) search.run(1000);
  };
  run();
  search.restart();
  run();
  return everything(search);
}
