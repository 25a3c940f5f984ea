/** The lemmas of a Raft server: each can fail, and together they reject every mutant without any other server. */
import { describe, expect, test } from 'vitest';
import { raftMutants } from '../../../spec/raft/mutants/index.ts';
import { server } from '../../../spec/raft/server.ts';
import type { ServerRole, ServerRule } from '../../../spec/raft/states.ts';
import { checkOpenActors } from '../../../spec/verification/roles/open-actor.ts';
import { openServers } from '../../../spec/verification/roles/raft/domains.ts';
import type { ServerStep } from '../../../spec/verification/roles/raft/history.ts';
import { openServer } from '../../../spec/verification/roles/raft/open-server.ts';
import { offerEveryChange, runLongLogs } from '../../../spec/verification/roles/raft/scripts.ts';
import { walkServers } from '../../../spec/verification/roles/raft/walks.ts';

/** The server with the effect of one rule changed. */
function withFault(
  name: string,
  change: (effect: NonNullable<ReturnType<ServerRule>>) => object,
): ServerRole {
  const rule: ServerRule = (context, state, event) => {
    const effect = server.rules[name]?.(context, state, event);
    return effect && { ...effect, ...change(effect) };
  };
  return { ...server, rules: { ...server.rules, [name]: rule } };
}

const inMessages = (rule: string, fields: object) =>
  withFault(rule, ({ send }) => ({ send: send.map((message) => ({ ...message, ...fields })) }));
const inState = (rule: string, fields: object) =>
  withFault(rule, ({ state }) => ({ state: { ...state, ...fields } }));
const silent = (rule: string) => withFault(rule, () => ({ send: [] }));

const mutant = (name: string) => raftMutants.find((each) => each.name === name)?.server as ServerRole;

/** By lemma, a server that breaks that lemma. */
const faults: Record<string, ServerRole> = {
  'sender-is-named': inMessages('vote', { from: 's1' }),
  'message-is-known': inMessages('vote', { hint: 1 }),
  'term-is-latest-seen': mutant('term-not-durable'),
  'campaign-is-truthful': inMessages('campaign', { lastIndex: 1 }),
  'one-vote-per-term': mutant('votes-twice'),
  'vote-needs-recent-log': mutant('votes-for-any-log'),
  'leader-has-quorum': inState('count-vote', { role: 'leader' }),
  'election-proceeds': silent('vote'),
  'role-is-kept': inState('count-vote', { role: 'follower' }),
  'log-changes-by-request': mutant('log-not-durable'),
  'acknowledgement-is-true': mutant('length-confirmed'),
  'follower-commit-is-revealed': mutant('applied-when-received'),
  'follower-responds': silent('append'),
  'append-shows-leader-log': inMessages('command', { prevTerm: 7 }),
  'commit-has-quorum': inState('command', { commit: 1 }),
  'reply-is-committed': inMessages('commit', { index: 2 }),
  'leader-replicates': silent('command'),
  'leader-commits': silent('commit'),
  'pre-vote-request-is-truthful': inMessages('ask-pre-votes', { lastIndex: 1 }),
  'pre-vote-predicts-vote': silent('pre-vote'),
  'campaign-follows-pre-votes': silent('count-pre-vote'),
  'change-is-single': mutant('change-before-commit'),
  'removed-leader-resigns': inState('resign', { role: 'leader' }),
  'snapshot-is-applied': mutant('uncommitted-in-snapshot'),
  'sent-snapshot-is-committed': inMessages('send-snapshot', { applied: [{ term: 1, command: 'y' }] }),
  'compacted-entries-are-gone': { ...server, rules: { ...server.rules, 'send-snapshot': () => undefined } },
  'query-needs-commit': mutant('query-before-commit'),
  'pong-shows-term': inMessages('pong', { term: 7 }),
  'result-is-confirmed': mutant('query-not-confirmed'),
  'reads-proceed': silent('pong'),
};

describe('each lemma', () => {
  test('has a planted fault', () => {
    const { lemmas } = openServer(server, { servers: 2, terms: 1, entries: 1 });
    expect(Object.keys(faults).sort()).toEqual(lemmas.map(({ name }) => name).sort());
  });

  test.each(Object.entries(faults))('%s notices its fault without the other lemmas', (name, role) => {
    const actors = openServers(role).map((actor) => ({
      ...actor,
      lemmas: actor.lemmas.filter((lemma) => lemma.name === name),
    }));
    expect(checkOpenActors(actors).broken?.lemma).toBe(name);
  });
});

test.each(raftMutants)('the mutant $name breaks a lemma', (each) => {
  expect(checkOpenActors(openServers(each.server)).broken).toBeDefined();
});

test('the search gives no verdict on a server whose states grow forever', () => {
  const counting = withFault('pong', ({ state }) => ({
    state: { ...state, pings: ((state as { pings?: number }).pings ?? 0) + 1 },
  }));
  const ping = { type: 'ping' as const, from: 's1', to: ['s2'], term: 1, query: 1 };
  const actor = openServer(counting, { servers: 2, terms: 1, entries: 0 });
  const pinged = { ...actor, events: () => [{ type: 'receive' as const, message: ping }] };
  expect(() => checkOpenActors([pinged])).toThrow('the server has more than 200000 local states');
});

describe('the scripted runs', () => {
  test('accept the correct server', () => {
    expect(offerEveryChange().broken).toBeUndefined();
    expect(runLongLogs().broken).toBeUndefined();
  });

  test('notice a fault that needs nine members', () => {
    const faulty = withFault('change', ({ state, send }) => ({
      send: state.log.at(-1)?.members?.length === 9 ? [] : send,
    }));
    expect(offerEveryChange(faulty).broken?.lemma).toBe('leader-replicates');
  });

  test('notice a fault that needs a commit index above 800', () => {
    const faulty = withFault('commit', ({ state, send }) => ({ send: state.commit > 800 ? [] : send }));
    expect(runLongLogs(faulty).broken?.lemma).toBe('leader-commits');
  });
});

test('the random walks fire every rule, and commit beyond the bounds of the exhaustive search', () => {
  const steps: ServerStep[] = [];
  expect(walkServers(server, (step) => steps.push(step)).broken).toBeUndefined();
  expect(new Set(steps.map(({ rule }) => rule))).toEqual(
    new Set([...Object.keys(server.rules), 'crash', null]),
  );
  const commits = steps.filter(({ sent }) => sent.some(({ type }) => type === 'reply'));
  expect(Math.max(...commits.map(({ after }) => after.state.commit))).toBeGreaterThan(9);
  expect(Math.max(...commits.map(({ after }) => after.state.term))).toBeGreaterThan(9);
});
