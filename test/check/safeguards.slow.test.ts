/** Every safeguard meets every kind of system, through the command, `--variants` and `assertHolds`, in strict mode. */

import processes, { type ForkOptions } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { assertHolds } from '../../src/index.ts';
import {
  built,
  type Ended,
  linkPackage,
  refusal,
  reportIn,
  root,
  synod,
  temporaryFile,
  temporaryFolder,
} from '../cli/run.ts';
import { needsTool } from '../needs.ts';
import { type Fault, relayCommand, writeDesign, writeLowLevelSystem } from './faulty-systems.ts';

const MODULES = {
  design: (fault: Fault) => writeDesign(fault, false),
  'design with a program': (fault: Fault) => writeDesign(fault, true),
  'low-level system': writeLowLevelSystem,
};

const python = (fault: Fault, file: string) =>
  `${relayCommand(fault)} python3 '${join(root, 'examples/python', file)}'`;

/** These kinds have no module, which `--variants` and `assertHolds` would need. */
const PROGRAMS = {
  'Paxos programs': (fault: Fault) => [
    'paxos',
    '--acceptor',
    python(fault, 'acceptor.py'),
    ...'--acceptors 2 --ballots 1 --crashes 1 --quick --walks 1'.split(' '),
  ],
  'Raft servers': (fault: Fault) => [
    'raft',
    '--server',
    python(fault, 'raft.py'),
    ...'--campaigns 1,0,0 --entries 0 --crashes 1'.split(' '),
  ],
};

const SMALL_SAMPLE = '--accept-sampled --walks 3 --steps 40'.split(' ');

/** These checks are mostly samples. The first search of the random walks has no crashes. */
const SAMPLES = {
  'random walks': (fault: Fault) => [
    'paxos',
    '--acceptor',
    python(fault, 'acceptor.py'),
    ...'--acceptors 1 --proposers 1 --quick --walks 10'.split(' '),
  ],
  'a sample of Raft servers': (fault: Fault) => [
    'raft',
    '--server',
    python(fault, 'raft_timers.py'),
    ...SMALL_SAMPLE,
  ],
  'Multi-Paxos servers': (fault: Fault) => [
    'multi-paxos',
    '--server',
    `${relayCommand(fault)} node '${join(root, 'docs/examples/multi-paxos-server.mjs')}'`,
    '--servers',
    '3',
    ...SMALL_SAMPLE,
  ],
};

type Kind = keyof typeof MODULES | keyof typeof PROGRAMS | keyof typeof SAMPLES;
type Outcome = readonly [status: number, text: RegExp];

interface Row {
  readonly fault: Fault;
  readonly outcome: Outcome;
  /** Another outcome for a kind, or the reason why the safeguard does not apply to that kind. */
  readonly except?: Partial<Record<Kind, Outcome | string>>;
}

const NEEDS_MODULE = {
  'Paxos programs': 'the functions beside the programs are built in',
  'random walks': 'the functions beside the programs are built in',
  'Raft servers': 'the functions beside the servers are built in',
  'a sample of Raft servers': 'the functions beside the servers are built in',
  'Multi-Paxos servers': 'the functions beside the servers are built in',
};
const onSamples = (outcome: Outcome | string) => ({
  'a sample of Raft servers': outcome,
  'Multi-Paxos servers': outcome,
});
const NEEDS_PROGRAM = { design: 'it has no program', 'low-level system': 'it has no program' };

const SAFEGUARDS: Record<string, Row> = {
  'a correct system passes': {
    fault: {},
    outcome: [0, /^(?!.*not checked: hidden state).*holds/s],
    except: onSamples([0, /sample accepted/]),
  },
  'calls are repeated': {
    fault: { setUp: 'let calls = 0;', step: 'self.call = calls++;' },
    outcome: [2, /a repeated call returned a different result/],
    except: NEEDS_MODULE,
  },
  'the fresh realm finds hidden state in an actor': {
    fault: { step: 'self.x = first ??= self.x;' },
    outcome: [2, /counter.*the result differs after the module is loaded again/],
    except: NEEDS_MODULE,
  },
  'the fresh realm finds hidden state in a property': {
    fault: { view: '(first ??= x)' },
    outcome: [2, /the view of.*the result differs after the module is loaded again/],
    except: NEEDS_MODULE,
  },
  'the fresh realm finds a clock': {
    fault: { step: 'if (performance.now() > 1e9) self.x = 9;' },
    outcome: [2, /reads the clock, and its result depends on that/],
    except: NEEDS_MODULE,
  },
  'the verdict says that the fresh realm failed': {
    fault: {
      setUp: "if (process.env.SYNOD_FRESH_REALM) throw new Error('only once');",
      step: 'first ??= 1;',
    },
    outcome: [3, /only once \[not-isolated\]/],
    except: {
      ...NEEDS_MODULE,
      'design with a program': [0, /not checked: that the functions are pure.*only once/],
    },
  },
  'deferred work is refused': {
    fault: { step: 'later(() => (self.x = 9));' },
    outcome: [2, /changes a state after it has returned/],
    except: {
      ...NEEDS_MODULE,
      'low-level system': 'a transition returns its state, and has no draft to change later',
    },
  },
  'a vacuous check fails': {
    fault: { limit: 0, program: 'silent' },
    outcome: [3, /\[unfired-rule\]/],
    except: {
      'Paxos programs': [1, /violated: makes-progress/],
      'random walks': [1, /violated: makes-progress/],
      'Raft servers': [3, /servers that make no progress/],
      'a sample of Raft servers': [1, /violated: recovers/],
      'Multi-Paxos servers': [3, /no command is decided/],
    },
  },
  'a growing field is named': {
    fault: { limit: Infinity },
    outcome: [3, /Possibly unbounded: x of counter/],
    except: NEEDS_MODULE,
  },
  'a program that is never crashed fails': {
    fault: { program: 'no-restart' },
    outcome: [3, /\[no-restart\]/],
    except: NEEDS_PROGRAM,
  },
  "a program's calls are repeated in a new process": {
    fault: { program: 'unrepeatable' },
    outcome: [3, /a program that is not well-behaved/],
    except: {
      ...NEEDS_PROGRAM,
      ...onSamples('a walk is repeated in its own process, unless it violates a property'),
    },
  },
  'a response that changes when its call is repeated is a violation': {
    fault: { program: 'changes-its-mind' },
    outcome: [1, /violated: well-behaved/],
    except: { ...NEEDS_PROGRAM, 'design with a program': 'its program sends nothing' },
  },
  'a program that hangs is a violation': {
    fault: { program: 'hangs' },
    outcome: [1, /does not respond within/],
    except: {
      ...NEEDS_PROGRAM,
      'design with a program':
        'assertHolds has no option for the timeout: see conformance/programs/own-system.slow.test.ts',
    },
  },
};

const MAX_STATES = 200;

// These modules need no loader for TypeScript, so their realms can come from the bundle, which starts much faster.
beforeAll(() => {
  const { fork } = processes;
  const install = (chosen: unknown) => {
    processes.fork = chosen as typeof fork;
    syncBuiltinESMExports();
  };
  install((file: URL, args: string[], options: ForkOptions) =>
    String(file).endsWith('realm-worker.ts')
      ? fork(join(built, 'dist/cli/realm-worker.js'), args, { ...options, execArgv: [] })
      : fork(file, args, options),
  );
  return () => install(fork);
});

function saveModule(source: string): string {
  const folder = temporaryFolder();
  linkPackage(folder);
  writeFileSync(join(folder, 'counter.mjs'), source);
  return join(folder, 'counter.mjs');
}

const STRICT = ['--strict', '--max-states', String(MAX_STATES)];

const ENTRY_POINTS: Record<string, (file: string) => Promise<Ended>> = {
  'the command': (file) => synod('check', file, ...STRICT),
  '--variants': (file) => synod('check', file, ...STRICT, '--variants'),
  assertHolds: async (file) =>
    assertHolds((await import(file)).default, { strict: true, maxStates: MAX_STATES }).then(
      ({ verdict, covers }) => ({ status: 0, stdout: [verdict, ...covers].join('\n'), stderr: '' }),
      ({ name, message }) => ({ status: name === 'SystemError' ? 2 : 3, stdout: '', stderr: message }),
    ),
};

function expectOutcome({ status, stdout, stderr }: Ended, [expectedStatus, text]: Outcome): void {
  expect({ status, output: stdout + stderr }).toEqual({
    status: expectedStatus,
    output: expect.stringMatching(text),
  });
}

describe.each(Object.entries(SAFEGUARDS))('%s', (_, { fault, outcome, except = {} }) => {
  for (const [kind, write] of Object.entries(MODULES)) {
    const cell = except[kind as Kind] ?? outcome;
    if (typeof cell === 'string') continue;
    for (const [name, run] of Object.entries(ENTRY_POINTS))
      test(`${kind}, by ${name}`, async () => expectOutcome(await run(saveModule(write(fault))), cell));
  }
  for (const [kind, toArguments] of Object.entries({ ...PROGRAMS, ...SAMPLES })) {
    const cell = except[kind as Kind] ?? outcome;
    if (typeof cell === 'string') continue;
    test(`${kind}, by the command`, needsTool('python3'), async () =>
      expectOutcome(
        await synod(
          'check',
          ...toArguments(fault),
          '--strict',
          ...(fault.program === 'hangs' ? ['--timeout', '1s'] : []),
        ),
        cell,
      ),
    );
  }
});

describe.each(Object.entries(PROGRAMS))('%s', (_, toArguments) => {
  test('have no variants', async () => {
    expect(refusal(await synod('check', ...toArguments({}), '--variants'))).toContain('--variants');
  });

  test('fail on a warning, unless it is accepted', needsTool('python3'), async () => {
    const args = ['check', ...toArguments({ program: 'no-restart' }), '--json'];
    expect((await synod(...args)).status).toBe(3);
    // Without a restart, the goal that an acceptor comes back is not reached either.
    const accepted = ['no-restart', 'unreached-goal'].flatMap((name) => ['--accept-warning', name]);
    expect(reportIn(await synod(...args, ...accepted)).verdict).toBe('holds');
  });
});

describe.each([
  ['paxos', '--acceptor', 'acceptor.py', '--crashes 1'],
  ['raft', '--server', 'raft.py', '--campaigns 1,0,0 --crashes 1'],
])('--random-walks of %s programs', (system, flag, file, bounds) => {
  test.each<[Fault, Outcome]>([
    [{}, [3, /^(?!.*warning).*no violation in 10 walks/s]],
    [{ program: 'no-restart' }, [3, /\[no-restart\]/]],
    [{ program: 'unrepeatable' }, [3, /\[unrepeated-walk\]/]],
    [{ program: 'changes-its-mind' }, [1, /violated: well-behaved/]],
  ])('with the fault %j', needsTool('python3'), async (fault, outcome) => {
    const options = `${bounds} --random-walks --walks 10 --steps 30`.split(' ');
    expectOutcome(await synod('check', system, flag, python(fault, file), ...options), outcome);
  });
});

test('--random-walks omits a warning that the design accepts', async () => {
  const source = writeDesign({ program: 'no-restart' }, true);
  const accepting = source.replace('crashes: 1,', "crashes: 1, acceptedWarnings: ['no-restart'],");
  const walk = (text: string) => synod('check', saveModule(text), '--random-walks', '--walks', '5');
  expectOutcome(await walk(source), [3, /\[no-restart\]/]);
  expectOutcome(await walk(accepting), [3, /^(?!.*\[no-restart\])/s]);
});

test('--random-walks repeats few calls if each needs a new process', needsTool('python3'), async () => {
  const starts = temporaryFile('starts', '');
  const acceptor = temporaryFile(
    'acceptor.py',
    `import json, sys
with open(sys.argv[1], "a") as starts: starts.write("x")
seen = []
for line in sys.stdin:
    call = json.loads(line)
    if call["type"] == "step" and call["event"] not in seen: seen.append(call["event"])
    response = {"state": seen, "send": []} if call["type"] == "step" else {"state": seen}
    if call["type"] == "hello": response = {"protocol": 1, "kind": "stateful", "freshProcess": True}
    print(json.dumps({"id": call["id"], **response}), flush=True)
`,
  );
  const options = '--acceptors 1 --ballots 3 --random-walks --walks 5'.split(' ');
  const ended = await synod('check', 'paxos', '--acceptor', `python3 '${acceptor}' '${starts}'`, ...options);
  expectOutcome(ended, [3, /no violation in 5 walks/]);
  expect(readFileSync(starts, 'utf8').length).toBeLessThan(100);
});

test.each(['--reduce', '--random-walks --walks 5'])(
  'the fresh realm runs beside a program with %s',
  async (options) => {
    const run = (fault: Fault) => synod('check', saveModule(writeDesign(fault, true)), ...options.split(' '));
    expect(await run({})).toMatchObject({
      stderr: '',
      stdout: expect.not.stringContaining('not checked: hidden'),
    });
    expectOutcome(await run({ step: 'self.x = first ??= self.x;' }), [2, /after the module is loaded again/]);
  },
);
