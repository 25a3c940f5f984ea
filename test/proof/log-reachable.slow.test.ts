/** Every local state that a log role reaches in a whole system also occurs in the proof's environment. */
import { expect, test } from 'vitest';
import { canonical, check } from '../../model-check/index.ts';
import { type LogTopology, logTopologyOf, multiPaxos } from '../../spec/index.ts';
import { NO_OP } from '../../spec/log/entry.ts';
import { openAcceptor } from '../../spec/verification/roles/log/acceptor.ts';
import { openLeader } from '../../spec/verification/roles/log/leader.ts';
import { explore } from '../../spec/verification/roles/log/open-actor.ts';
import { openReplica } from '../../spec/verification/roles/log/replica.ts';
import { budget } from '../budget.ts';
import type { Any } from '../model-check/untyped.ts';
import { recorded } from '../mutation/behaviour.ts';

type Entry = { slot: number; value: string };

/** The local states of each actor in every reachable state of a system. */
async function reachable(configuration: Parameters<typeof multiPaxos>[0]) {
  const { system, behaviour } = recorded(multiPaxos(configuration));
  const { verdict } = await check(system);
  expect(verdict).toBe('holds');
  const states = new Map();
  for (const { owner, name, inputs } of behaviour.calls.values())
    if (name === 'transition') states.set(owner, (states.get(owner) ?? new Set()).add(canonical(inputs[0])));
  return states;
}

function statesOf(actors: Parameters<typeof explore>[0][]) {
  const explorations = actors.map(explore);
  expect(explorations.flatMap(({ violation }) => violation?.wrong ?? [])).toEqual([]);
  return new Set(
    explorations.flatMap(({ states }) => [...states.values()].map(({ state }) => canonical(state))),
  );
}

/** The possible votes if `log` is chosen: one value per ballot, and a quorum only for the chosen value. */
function votesIn({ ballots, acceptors, commands }: LogTopology, log: Entry[]) {
  const voted = ({ slot, value }: Entry, ballot: LogTopology['ballots'][number]) => [
    acceptors.map((acceptor) => ({ acceptor, slot, ballot, value })),
    ...(acceptors.length === 1
      ? []
      : [...commands, NO_OP]
          .filter((other) => other !== value)
          .flatMap((other) => acceptors.map((acceptor) => [{ acceptor, slot, ballot, value: other }]))),
  ];
  return log
    .flatMap((entry) => ballots.map((ballot) => voted(entry, ballot)))
    .reduce<Any[][]>(
      (all, choices) => all.flatMap((some) => choices.map((votes) => [...some, ...votes])),
      [[]],
    );
}

test.each<Parameters<typeof multiPaxos>[0]>([
  ...budget({
    ci: [],
    night: [
      {
        acceptors: 1,
        leaders: 2,
        replicas: 1,
        slots: 2,
        commands: 1,
        nacks: true,
        learning: 'distinguished' as const,
      },
      { acceptors: 2, leaders: 2, replicas: 1, slots: 1, commands: 2, crashes: 1 },
    ],
  }),
  { acceptors: 1, leaders: 2, replicas: 2, slots: 1, clients: 'w,r', snapshots: true },
])('the proof explores every reachable local state of %o', async (configuration) => {
  const states = await reachable(configuration);
  const topology = logTopologyOf(configuration);
  const { ballots, slots, leaders, replicas, acceptors } = topology;
  const values = [...topology.commands, NO_OP];
  const logs = slots.reduce<Entry[][]>(
    (all, slot) => all.flatMap((log) => values.map((value) => [...log, { slot, value }])),
    [[]],
  );
  const accepted = () => ballots.flatMap((ballot) => values.map((value) => ({ ballot, value })));
  const open = {
    ...Object.fromEntries(
      acceptors.map((id) => [id, () => [openAcceptor(topology, () => values, undefined, id)]]),
    ),
    ...Object.fromEntries(
      leaders.map((id) => [
        id,
        () => logs.map((log) => openLeader(topology, { log, accepted }, undefined, id)),
      ]),
    ),
    ...Object.fromEntries(
      replicas.map((id) => [
        id,
        () =>
          logs.flatMap((log) =>
            votesIn(topology, log).map((votes) => openReplica(topology, log, undefined, id, votes)),
          ),
      ]),
    ),
  };
  for (const [id, actors] of Object.entries(open)) {
    const known = statesOf(actors());
    const reached = [...(states.get(id) ?? [])];
    expect(reached.length, id).toBeGreaterThan(1);
    expect(reached.filter((state) => !known.has(state)).slice(0, 2), id).toEqual([]);
  }
});
