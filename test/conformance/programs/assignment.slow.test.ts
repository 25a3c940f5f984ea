import { expect, test } from 'vitest';
import { MultiPaxosConfiguration, PaxosConfiguration } from '../../../spec/index.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import { checkOptions } from '../../../src/cli/options.ts';
import { EXTERNAL_PROGRAM_ROLES } from '../../../src/cli/run-options.ts';
import { createLogSetup, createPaxosSetup } from '../../../src/conformance/paxos/setup/setup.ts';
import { assignActors } from '../../../src/systems/assignment.ts';
import { report, synod, temporaryFile } from '../../cli/run.ts';
import { checked } from './external.ts';

const of = (...texts: string[]) => Object.fromEntries(assignActors('--acceptor', texts, ['a1', 'a2', 'a3']));

test('assigns a program to all actors, to the remaining actors or to a named actor', () => {
  expect(of('./old')).toEqual({ './old': ['a1', 'a2', 'a3'] });
  expect(of('a3=./new')).toEqual({ './new': ['a3'] });
  expect(of('a3=./new', './old')).toEqual({ './old': ['a1', 'a2'], './new': ['a3'] });
  expect(of('PATH=/x ./old -a1=2')).toEqual({ 'PATH=/x ./old -a1=2': ['a1', 'a2', 'a3'] });
});

test('refuses an unknown actor and two programs for one actor', () => {
  expect(() => of('a4=./new')).toThrow('--acceptor: "a4=./new": there is no a4: expected one of a1, a2, a3');
  expect(() => of('a1=./new', 'a1=./old')).toThrow('a1 already has a program');
  expect(() => of('./new', './old')).toThrow('to give one actor another, write a1=COMMAND');
});

test.each(EXTERNAL_PROGRAM_ROLES.filter((role) => role !== 'roles'))(
  'the help of --%s names an actor of that role',
  (role) => {
    const help = checkOptions.find(({ long }) => long === `--${role}`)?.description;
    const selves = [
      ...createPaxosSetup(PaxosConfiguration.parse({ learners: 1 })).selves,
      ...createLogSetup(MultiPaxosConfiguration.parse({ replicas: 1 })).selves,
      ...raftTopologyOf({}).servers.map((id) => ({ role: 'server', id })),
    ];
    const [first] = selves.filter((self) => self.role === role);
    expect(help).toContain(`use ${first?.id}=<command>`);
  },
);

test('catches a forgetful acceptor that runs next to a correct one', async () => {
  const two = PaxosConfiguration.parse({
    acceptors: 2,
    ballots: 1,
    crashes: 1,
    quorums: { phase1: [['a1']], phase2: [['a1']] },
  });
  const right = 'python3 examples/python/acceptor.py';
  const result = await checked(two, { acceptor: [right, 'a1=python3 examples/python/acceptor_forgets.py'] });
  expect(result.foreign?.map(({ actors }) => actors)).toEqual([['a1'], ['a2']]);
  expect(result.counterexample?.property).toBe('agreement');
});

test('keeps the program of a named actor in a search that renames the actors', async () => {
  const comparesText = temporaryFile(
    'compares_text.py',
    [
      'import runpy, sys',
      'sys.path.insert(0, "examples/python")',
      'import synod',
      'synod.key = lambda ballot: (str(ballot["round"]), ballot["proposer"]) if ballot else ("", "")',
      'runpy.run_module("acceptor", run_name="__main__")',
    ].join('\n'),
  );
  const acceptor = ['--acceptor', `a1=python3 ${comparesText}`];
  const violated = await report('--acceptors=3', '--quick', ...acceptor);
  expect(violated.verdict).toBe('violated');
  expect(violated.counterexample?.steps.map(({ actor }) => actor)).toContain('a100');
  expect((await synod('replay', temporaryFile('run.json', violated), ...acceptor)).status).toBe(1);
});
