// A Raft server whose legal variations and mistakes are selected by environment variables.
import { createInterface } from 'node:readline';

const is = (name) => process.env.MISTAKE === name;
const BATCH = Number(process.env.BATCH ?? Infinity); // the most entries in one append
const PRE_VOTE = Boolean(process.env.PRE_VOTE);
const LATE_DISK = Boolean(process.env.LATE_DISK); // legal: a timer writes the log, and confirmations wait for it
const HALF_COMMITS = Boolean(process.env.HALF_COMMITS); // legal: half of an even cluster commits, a majority elects
const QUORUMS = process.env.QUORUMS && JSON.parse(process.env.QUORUMS); // announced, and used unless the mistake says otherwise
const SNAPSHOTS = !process.env.NO_SNAPSHOTS && !LATE_DISK;

const base = (s) => s.snapshot?.index ?? 0;
const last = (s) => base(s) + s.log.length;
const termAt = (s, i) => (i === base(s) ? (s.snapshot?.term ?? 0) : s.log[i - base(s) - 1]?.term);
const isDirty = (s) => LATE_DISK && JSON.stringify(s.disk) !== JSON.stringify(s.log);

function follow(s, term) {
  if (term > s.term) Object.assign(s, { term, vote: null, held: undefined });
  s.role = 'follower';
  for (const field of ['votes', 'preVotes', 'next', 'match', 'told']) delete s[field];
}

function step(self, s, event) {
  const send = [];
  const others = self.servers.filter((id) => id !== self.id);
  const each = (value) => Object.fromEntries(others.map((id) => [id, value]));
  const isMajority = (count) => 2 * count > self.servers.length;
  const quorums = QUORUMS?.[self.servers.length];
  const elects = (count) =>
    quorums && !is('majority-elects') ? count >= quorums.election : isMajority(count);
  const commits = (count) =>
    quorums ? count >= quorums.commit - (is('commits-early') ? 1 : 0) : isMajority(count);
  const say = (to, type, fields) => send.push({ to, type, term: s.term, ...fields });
  const lastTerm = (mistake) => (is(mistake) && s.log.length === 0 ? 0 : termAt(s, last(s)));
  const ask = (type) => say(others, type, { lastIndex: last(s), lastTerm: lastTerm('candidate-term-zero') });
  const campaign = () => {
    follow(s, s.term + 1);
    Object.assign(s, { role: 'candidate', vote: self.id, votes: [self.id] });
    ask('request-vote');
  };
  const replicate = (to) => {
    const prevIndex = s.next[to] - 1;
    if (prevIndex < base(s)) {
      say(to, 'install-snapshot', {
        lastIndex: base(s),
        lastTerm: s.snapshot.term,
        commands: s.snapshot.commands,
      });
      if (is('sent-is-installed')) [s.match[to], s.next[to]] = [base(s), base(s) + 1];
      return;
    }
    const entries = s.log.slice(prevIndex - base(s)).slice(0, is('sends-no-entries') ? 0 : BATCH);
    let commit = is('never-tells-commit') ? 0 : s.commit;
    if (is('tells-commit-once') && s.match[to] === last(s)) {
      if (s.told[to] === commit) commit = 0;
      else s.told[to] = commit;
    }
    say(to, 'append', { prevIndex, prevTerm: termAt(s, prevIndex), entries, commit });
  };
  const advance = () => {
    if (is('never-commits')) return;
    for (let i = last(s); i > s.commit && termAt(s, i) === s.term; i--) {
      const own = !LATE_DISK || s.disk[i - 1]?.term === s.term ? 1 : 0;
      const copies = own + others.filter((id) => s.match[id] >= i).length;
      if (commits(copies) || (HALF_COMMITS && 2 * copies === self.servers.length)) s.commit = i;
    }
  };

  function receive(m) {
    if (m.term > s.term) follow(s, m.term);
    const current = m.term === s.term;
    const answer = (success, index) => say(m.from, 'appended', { success, index });
    const add = (list) => [...new Set([...list, m.from])].sort();
    if (m.type === 'request-vote' || m.type === 'pre-request') {
      const own = lastTerm('voter-term-zero');
      const fit = current && (m.lastTerm > own || (m.lastTerm === own && m.lastIndex >= last(s)));
      if (m.type === 'pre-request') return say(m.from, 'pre-vote', { granted: fit });
      const granted = fit && !is('never-votes') && [null, m.from].includes(s.vote);
      if (granted) s.vote = m.from;
      say(m.from, 'vote', { granted });
    } else if (m.type === 'pre-vote') {
      if (!(current && m.granted && s.preVotes)) return;
      s.preVotes = add(s.preVotes);
      if (elects(s.preVotes.length)) campaign();
    } else if (m.type === 'vote') {
      if (!(current && m.granted && s.votes)) return;
      s.votes = add(s.votes);
      if (!elects(s.votes.length)) return;
      Object.assign(s, { role: 'leader', votes: undefined, next: each(last(s) + 1), match: each(0) });
      if (is('tells-commit-once')) s.told = each(0);
      others.forEach(replicate);
    } else if (m.type === 'appended') {
      if (s.role !== 'leader' || !(current || (is('old-confirmation') && m.success && m.index <= last(s))))
        return;
      const before = s.next[m.from];
      if (m.success) s.match[m.from] = Math.max(s.match[m.from], m.index);
      s.next[m.from] = Math.max(s.match[m.from] + 1, m.success ? before : Math.min(before, m.index + 1));
      advance();
      if (s.next[m.from] !== before && s.next[m.from] <= last(s)) replicate(m.from);
    } else if (!current) answer(false, last(s));
    else if (m.type === 'install-snapshot') {
      follow(s, m.term);
      if (m.lastIndex > s.commit) {
        s.log = termAt(s, m.lastIndex) === m.lastTerm ? s.log.slice(m.lastIndex - base(s)) : [];
        s.snapshot = { index: m.lastIndex, term: m.lastTerm, commands: m.commands };
        s.commit = m.lastIndex;
        if (is('snapshot-sets-term')) s.term = m.lastTerm;
        if (is('deaf-after-snapshot')) s.loading = true;
      }
      answer(true, m.lastIndex);
    } else {
      follow(s, m.term);
      delete s.loading;
      if (m.prevIndex < base(s)) return answer(true, base(s));
      if (termAt(s, m.prevIndex) !== m.prevTerm)
        return answer(false, BATCH < Infinity ? s.commit : Math.min(last(s), m.prevIndex - 1));
      if (is('start-truncates') && m.prevIndex === 0 && m.entries.length > 0) s.log = [];
      m.entries.forEach((entry, k) => {
        if (termAt(s, m.prevIndex + k + 1) !== entry.term)
          s.log = [...s.log.slice(0, m.prevIndex + k - base(s)), entry];
      });
      const index = m.prevIndex + m.entries.length;
      s.commit = Math.max(s.commit, Math.min(m.commit, is('commits-past-batch') ? last(s) : index));
      if (isDirty(s) && !is('confirms-before-writing')) s.held = { to: m.from, index };
      else answer(true, index);
    }
  }

  if (event.type === 'receive') receive(event.message);
  else if (event.type === 'time-out' && PRE_VOTE) {
    follow(s, s.term);
    if (is('pre-vote-clears-vote')) s.vote = null;
    s.preVotes = [self.id];
    ask('pre-request');
  } else if (event.type === 'time-out') {
    if (!s.loading && !is('never-campaigns')) campaign();
  } else if (event.type === 'compact') {
    const term = termAt(s, event.index);
    const commands = s.log.splice(0, event.index - base(s)).map((entry) => entry.command);
    s.snapshot = { index: event.index, term, commands: [...(s.snapshot?.commands ?? []), ...commands] };
  } else if (event.name === 'disk') {
    s.disk = s.log;
    if (s.held) say(s.held.to, 'appended', { success: true, index: s.held.index });
    delete s.held;
    if (s.role === 'leader') advance();
  } else {
    if (event.type === 'command' && !is('drops-commands'))
      s.log.push({ term: s.term, command: event.command });
    if (event.type === 'command') advance();
    others.forEach(replicate);
  }
  return send;
}

function respond({ type, self, state: s, event }) {
  if (type === 'hello')
    return {
      protocol: 1,
      kind: 'stateless',
      restart: true,
      timers: true,
      snapshots: SNAPSHOTS,
      matchIndexes: true,
      quorums: QUORUMS,
    };
  if (type === 'init')
    s = {
      role: 'follower',
      term: 0,
      vote: null,
      log: [],
      commit: 0,
      ...(SNAPSHOTS && { snapshot: null }),
      ...(LATE_DISK && { disk: [] }),
    };
  if (type === 'restart') {
    follow(s, s.term);
    Object.assign(s, { commit: base(s), log: s.disk ?? s.log, held: undefined, loading: undefined });
  }
  const send = type === 'step' ? step(self, s, event) : undefined;
  s.timers = [...(s.role === 'leader' ? ['heartbeat'] : []), ...(isDirty(s) ? ['disk'] : [])];
  return { state: s, send };
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const call = JSON.parse(line);
  console.log(JSON.stringify({ id: call.id, ...respond(call) }));
});
