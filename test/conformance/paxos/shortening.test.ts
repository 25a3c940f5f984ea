/** Leaving out steps of a walk that changes the acceptors, and the text of such steps. */
import { expect, test } from 'vitest';
import { effectiveChanges } from '../../../spec/multi-paxos/reconfiguration.ts';
import { Choices } from '../../../spec/verification/random/choices.ts';
import { chooseCluster } from '../../../src/conformance/paxos/walks/cluster.ts';
import { replaySteps, settle } from '../../../src/conformance/paxos/walks/numbered-run.ts';
import { toCounterexample } from '../../../src/conformance/paxos/walks/report.ts';
import { PortRun, Violation } from '../../../src/conformance/paxos/walks/run.ts';
import type { RunEvent, Step } from '../../../src/conformance/paxos/walks/step.ts';
import { createPlayers } from './exported-roles.ts';

const players = createPlayers({});
const cluster = chooseCluster(new Choices([]), {
  isLog: true,
  fixed: { acceptors: 1, leaders: 2, window: 4 },
  learners: 1,
  hasElection: false,
  hasChangesAfter: true,
  spares: ['a2', 'a3'],
});
const settings = {
  ...settle(cluster, new Map(), undefined),
  properties: undefined,
  hasCrashes: true,
  hasNacks: true,
};

const TIME_OUT: RunEvent = { type: 'time-out' };
const request = (value: string): RunEvent => ({ type: 'request', value });

/** Gives Synod's own roles some events, and delivers all messages after each. */
function play(...events: [actor: string, RunEvent][]): PortRun {
  const run = new PortRun(settings, players);
  for (const [actor, event] of events) {
    run.trigger(actor, event);
    run.network.flush();
  }
  return run;
}

const replay = async (steps: readonly Step[]) => (await replaySteps(players, settings, steps, undefined)).run;
const listChanges = ({ ledger }: PortRun) =>
  effectiveChanges(ledger.changes).map(({ slot, acceptors }) => `${acceptors} in slot ${slot}`);

const playTwoChanges = () =>
  play(
    ['p1', TIME_OUT],
    ['p1', request('c1:1:x')],
    ['p1', request('acceptors=a2')],
    ['p1', request('acceptors=a3 after 2: not after 2')],
  );

test.each([
  ['nothing', ['a2 in slot 2', 'a3 in slot 3']],
  ['c1:1:x', ['a2 in slot 1', 'a3 in slot 2']],
  ['acceptors=a2', ['a3 in slot 2']],
])('a later change still takes effect if %s is left out', async (value, changes) => {
  const steps = playTwoChanges().steps.filter(
    ({ event }) => event.type !== 'request' || event.value !== value,
  );
  expect(listChanges(await replay(steps))).toEqual(changes);
});

test('a change that names a wrong slot stays without effect', async () => {
  const { steps } = play(
    ['p1', TIME_OUT],
    ['p1', request('c1:1:x')],
    ['p1', request('acceptors=a2 after 1')],
  );
  expect((await replay(steps)).steps).toEqual(steps);
});

test('a leader still overtakes its rival if its earlier timeouts are left out', async () => {
  const run = play(['p2', TIME_OUT]);
  run.isLost = () => true;
  run.trigger('p1', TIME_OUT);
  run.network.flush();
  const needless = run.steps.at(-1);
  run.isLost = () => false;
  for (const event of [TIME_OUT, request('c1:1:x')]) {
    run.trigger('p1', event);
    run.network.flush();
  }
  const { ledger } = await replay(run.steps.filter((step) => step !== needless));
  expect(ledger.chosen.get(1)?.value).toBe('c1:1:x');
});

test('the steps name the recipients of requests, and the changes that a replica lists', () => {
  const run = playTwoChanges();
  run.trigger('r1', { type: 'truncate' });
  run.trigger('c8', { type: 'invoke', kind: 'query', operation: '?' });
  run.network.flush();
  run.trigger('p1', TIME_OUT);
  const violation = new Violation({ property: 'agreement', facts: '' });
  const text = toCounterexample({ run, violation })
    .steps.map((step) => step.text)
    .join('\n');
  const changes = '(changes: acceptors=a2 in slot 2 and acceptors=a3 after 2: not after 2 in slot 3)';
  for (const part of [
    'sends accept (1.p1, c1:1:x) in slot 1 to a1\n',
    "sends confirm 1.p1 for c8's read #1 to a1, a2, a3\n",
    'sends prepare 2.p1 from slot 4 on to a1, a2, a3',
    `receives truncated up to slot 3 ${changes} from r1`,
    `snapshot up to slot 3 ${changes}`,
  ])
    expect(text).toContain(part);
});
