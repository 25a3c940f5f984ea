/**
 * Every role, written by hand, with one mistake in how it represents ballots, values or names: `represents.mjs MISTAKE`. Without a
 * mistake (`none`) or with a harmless difference it is Paxos. Other mistakes, such as `withholds-TYPE`, only stop its progress.
 */
import { createInterface } from 'node:readline';

const [mistake, variant] = process.argv.slice(2);

const inOrder = (a, b) => (a < b ? -1 : a > b ? 1 : 0);
const byKeys =
  (...keys) =>
  (a, b) =>
    keys.reduce((found, key) => found || inOrder(key(a), key(b)), 0);
const round = (ballot) => ballot.round;
const name = (ballot) => ballot.proposer;

/** How ballots are compared. */
const orders = {
  text: byKeys((ballot) => `${ballot.round}.${ballot.proposer}`),
  'sorted-as-text': byKeys((ballot) => String(ballot.round), name),
  padded: byKeys((ballot) => `${ballot.round}`.padStart(3, '0'), name),
  modulo: byKeys((ballot) => ballot.round % 256, name),
  'modulo-10': byKeys((ballot) => ballot.round % 10, name),
  'int-32': byKeys((ballot) => ballot.round | 0, name),
  'uint-16': byKeys((ballot) => ballot.round & 0xffff, name),
  'names-by-length': byKeys(round, (ballot) => ballot.proposer.length, name),
  'names-as-numbers': byKeys(round, (ballot) => Number(ballot.proposer.slice(1))),
};
const right = byKeys(round, name);
const order = orders[mistake] ?? right;
const compare = (a, b) => (a && b ? order(a, b) : (a ? 1 : 0) - (b ? 1 : 0));

/** Which values count as none. */
const nothing = {
  'empty-is-none': (value) => value === '',
  'zero-is-none': (value) => value === '0',
  'null-is-none': (value) => value === 'null',
  'false-is-none': (value) => value === 'false',
}[mistake];
const some = (proposal) => (proposal && !nothing?.(proposal.value) ? proposal : null);

/** Whether a name is in a dictionary. */
const has = (names, id) =>
  mistake === 'inherited-names' ? names[id] !== undefined : Object.hasOwn(names, id);
const isQuorum = (family, names) => family.some((quorum) => quorum.every((id) => has(names, id)));
const highest = (proposals) =>
  proposals.reduce((best, next) => (compare(next?.ballot, best?.ballot) > 0 ? next : best), null);

const same = (state) => ({ state, send: [] });

const roles = {
  acceptor: {
    initial: { promised: null, accepted: null },
    step(_self, state, { message: { type, ballot, value } }) {
      const { promised, accepted } = state;
      const order = compare(ballot, promised);
      // This harmless variant loses ties above round 256, as if it compared rounds with Python's `is`.
      const isLargeTie = ballot.round === promised?.round && ballot.round > 256;
      if (variant === 'ignores-ties' && type === 'prepare' && isLargeTie) return same(state);
      if (type === 'prepare' && order > 0)
        return {
          state: { promised: ballot, accepted },
          send: [{ type: 'promise', ballot, accepted: some(accepted) }],
        };
      if (type === 'accept' && (mistake === 'votes-only-if-promised' ? order === 0 : order >= 0))
        return {
          state: { promised: ballot, accepted: { ballot, value } },
          send: [{ type: 'accepted', ballot, value }],
        };
      return same(state);
    },
  },
  proposer: {
    initial: { ballot: null, value: null, promises: null, seen: 0 },
    step({ id, quorums }, state, event) {
      if (event.type === 'start') {
        const ballot = { round: Math.max(state.ballot?.round ?? 0, state.seen) + 1, proposer: id };
        return {
          state: { ballot, value: event.value, promises: {}, seen: 0 },
          send: [{ type: 'prepare', ballot }],
        };
      }
      const { type, from, ballot, accepted, promised } = event.message;
      if (!state.ballot || !state.promises || right(ballot, state.ballot) !== 0) return same(state);
      if (type === 'nack') return same({ ...state, promises: null, seen: promised.round });
      if (type !== 'promise' || has(state.promises, from)) return same(state);
      const promises = { ...state.promises, [from]: accepted };
      if (!isQuorum(quorums.phase1, promises)) return same({ ...state, promises });
      const value = some(highest(Object.values(promises)))?.value ?? state.value;
      return { state: { ...state, promises: null }, send: [{ type: 'accept', ballot, value }] };
    },
  },
  learner: {
    initial: { votes: {}, learned: null },
    step({ quorums, announcesTo }, state, { message: { type, from, ballot, value } }) {
      const learn = (learned) => ({
        state: { votes: {}, learned },
        send: [{ type: 'decision', value: learned }],
      });
      const reminds = type === 'accepted' && announcesTo.length > 0 && mistake !== 'never-reminds';
      if (state.learned !== null) return reminds ? learn(state.learned) : same(state);
      if (nothing?.(value)) return same(state);
      if (type === 'decision') return mistake === 'ignores-decisions' ? same(state) : learn(value);
      if (has(state.votes, from) && compare(ballot, state.votes[from]) <= 0) return same(state);
      const votes = { ...state.votes, [from]: ballot };
      const compareVotes = variant === 'counts-exactly' ? right : compare;
      const equal = Object.entries(votes).filter(([, vote]) => compareVotes(vote, ballot) === 0);
      if (!isQuorum(quorums.phase2, Object.fromEntries(equal))) return same({ ...state, votes });
      return learn(value);
    },
  },
};

/** What a leader proposes in slots up to the last that is reported. */
function taskOf(promises, first) {
  const reports = Object.values(promises).flat();
  const last = Math.max(first - 1, ...reports.map(({ slot }) => slot));
  const slots = Array.from({ length: last - first + 1 }, (_, at) => first + at);
  return slots.flatMap((slot) => {
    const reported = some(highest(reports.filter((each) => each.slot === slot)));
    if (reported ? mistake === 'forgets-reports' : mistake === 'leaves-gaps') return [];
    return [{ slot, value: reported?.value ?? 'no-op' }];
  });
}

function applied(log) {
  const entry = log.decided.find(({ slot }) => slot === log.applied + 1);
  if (!entry || mistake === 'never-applies') return log;
  const next = { ...log, applied: entry.slot };
  const [, client, number, operation] = /^([^:]+):(\d+):(.*)$/s.exec(entry.value) ?? [];
  if (operation === undefined) return applied(next);
  if (has(log.sessions, client) && !(Number(number) > log.sessions[client].number)) return applied(next);
  const machine = operation === '?' ? log.machine : log.machine + operation;
  const sessions = { ...log.sessions, [client]: { number: Number(number), reply: machine } };
  return applied({ ...next, machine, sessions });
}

const decided = (log, slot, value) => applied({ ...log, decided: [...log.decided, { slot, value }] });

Object.assign(roles, {
  'log-acceptor': {
    initial: { promised: null, accepted: [] },
    step(_self, state, { message: { type, ballot, slot, value, first } }) {
      const { promised, accepted } = state;
      const order = compare(ballot, promised);
      if (type === 'prepare' && order > 0) {
        const reported = accepted.filter((each) => each.slot >= first && some(each));
        const promise = { type: 'promise', ballot, first, accepted: reported, truncated: 0 };
        return { state: { promised: ballot, accepted }, send: [promise] };
      }
      if (type !== 'accept' || order < 0) return same(state);
      const others = accepted.filter((each) => each.slot !== slot);
      const entries = [...others, { slot, ballot, value }].sort((a, b) => a.slot - b.slot);
      return {
        state: { promised: ballot, accepted: entries },
        send: [{ type: 'accepted', ballot, slot, value }],
      };
    },
  },
  leader: {
    initial: { ballot: null, promises: null, next: 0, seen: 0, decided: {} },
    step({ id, quorums, window }, state, event) {
      if (event.type === 'time-out') {
        if (mistake === 'never-retries' && state.ballot) return same(state);
        const ballot = { round: Math.max(state.ballot?.round ?? 0, state.seen) + 1, proposer: id };
        return {
          state: { ballot, promises: {}, next: 0, seen: 0, decided: state.decided },
          send: [{ type: 'prepare', ballot, first: 1 }],
        };
      }
      if (event.type === 'request') {
        const { ballot, next: slot } = state;
        if (
          slot === 0 ||
          slot > Object.keys(state.decided).length + window ||
          (mistake === 'one-command-a-ballot' && state.hasProposed) ||
          mistake === 'never-proposes'
        )
          return same(state);
        return {
          state: {
            ...state,
            next: slot + 1,
            ...(mistake === 'one-command-a-ballot' && { hasProposed: true }),
          },
          send: [{ type: 'accept', ballot, slot, value: event.value }],
        };
      }
      const { type, from, ballot, accepted, promised } = event.message ?? {};
      if (type === 'decision')
        return same({
          ...state,
          decided: { ...state.decided, [event.message.slot]: true },
          ...(mistake === 'skips-slot' && state.promises && { isInformedEarly: true }),
        });
      if (!state.ballot || !ballot || right(ballot, state.ballot) !== 0) return same(state);
      if (type === 'nack') return same({ ...state, promises: null, next: 0, seen: promised.round });
      if (type !== 'promise' || !state.promises || has(state.promises, from)) return same(state);
      const promises = { ...state.promises, [from]: accepted };
      if (!isQuorum(quorums.phase1, promises)) return same({ ...state, promises });
      const last = Math.max(0, ...Object.values(promises).flatMap((each) => each.map(({ slot }) => slot)));
      const send = taskOf(promises, 1).map((each) => ({ type: 'accept', ballot, ...each }));
      const isSkipping = mistake === 'skips-slot' && state.isInformedEarly;
      return {
        state: { ...state, promises: null, next: last + (isSkipping ? 2 : 1) },
        send: isSkipping ? [] : send,
      };
    },
  },
  replica: {
    initial: { votes: {}, log: { decided: [], applied: 0, truncated: 0, machine: '', sessions: {} } },
    step({ quorums, announcesTo }, state, event) {
      const { votes, log } = state;
      const { type, from, ballot, slot, value, after: lastApplied } = event.message ?? event;
      const tell = (to, entries) =>
        to.length > 0 ? entries.map((entry) => ({ type: 'decision', to, ...entry })) : [];
      if (type === 'catch-up') return { state, send: [{ type: 'ask', after: log.applied }] };
      if (type === 'ask')
        return {
          state,
          send: tell(
            [from],
            log.decided.filter((each) => each.slot > lastApplied),
          ),
        };
      const entry = log.decided.find((each) => each.slot === slot);
      if (entry && type === 'accepted' && mistake !== 'never-reminds')
        return { state, send: tell(announcesTo, [entry]) };
      if (entry || nothing?.(value)) return same(state);
      if (type === 'decision') return same({ votes, log: decided(log, slot, value) });
      const known = votes[slot] ?? {};
      if (type !== 'accepted' || (has(known, from) && compare(ballot, known[from]) <= 0)) return same(state);
      const after = { ...known, [from]: ballot };
      const equal = Object.entries(after).filter(([, vote]) => compare(vote, ballot) === 0);
      if (!isQuorum(quorums.phase2, Object.fromEntries(equal)))
        return same({ votes: { ...votes, [slot]: after }, log });
      return {
        state: { votes: { ...votes, [slot]: {} }, log: decided(log, slot, value) },
        send: tell(announcesTo, [{ slot, value }]),
      };
    },
  },
});

let role;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { id, type, self, state, event, ...hello } = JSON.parse(line);
  if (type === 'hello') role = roles[hello.role];
  const answers = {
    hello: () => ({ protocol: 1, kind: 'stateless', restart: true }),
    init: () => ({ state: role.initial }),
    restart: () => ({
      state:
        mistake === 'disk-loses-empty' && state.accepted?.value === '' ? { ...state, accepted: null } : state,
    }),
    step: () => role.step(self, state, event),
  };
  const answer = answers[type]();
  const isWithheld = (sent) =>
    mistake === `withholds-${sent.type}` || (mistake === 'only-round-1' && sent.ballot?.round > 1);
  answer.send &&= answer.send.filter((sent) => !isWithheld(sent));
  const log = answer.state?.log;
  process.stdout.write(`${JSON.stringify({ id, ...answer, ...(log ? { log } : {}) })}\n`);
});
