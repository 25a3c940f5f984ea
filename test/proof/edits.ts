/** Edits of the proved files. Each replaces a text that occurs once. */
import { readFileSync } from 'node:fs';
import { fullLogProtocol, plainLogProtocol } from '../../scripts/proof/multi-paxos.ts';
import { paxosProtocol } from '../../scripts/proof/paxos.ts';

export function findProof(name: string) {
  const protocol = [paxosProtocol, plainLogProtocol, fullLogProtocol].find(({ roles }) =>
    roles.some((role) => role.name === name),
  )!;
  return [protocol, protocol.roles.find((role) => role.name === name)!] as const;
}

export type Edit = readonly [file: string, before: string, after: string];

export const readEdited =
  (...edits: Edit[]) =>
  (file: string) =>
    edits
      .filter(([edited]) => edited === file)
      .reduce(
        (source, [, before, after]) => {
          const pieces = source.split(before);
          if (pieces.length !== 2) throw new Error(`${file}: ${before}: expected a text that occurs once`);
          return pieces.join(after);
        },
        readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8'),
      );

const inFile = (file: string) => (before: string, after: string) => [file, before, after] as const;
export const inAcceptor = inFile('spec/acceptor.ts');
export const inProposer = inFile('spec/proposer.ts');
export const inLearner = inFile('spec/learner.ts');
export const inBallot = inFile('spec/ballot.ts');
export const inProposal = inFile('spec/proposal.ts');
export const inRole = inFile('spec/role.ts');
export const inPlainAcceptor = inFile('spec/multi-paxos/plain/acceptor.ts');
export const inLeader = inFile('spec/multi-paxos/plain/leader.ts');
export const inReplica = inFile('spec/multi-paxos/plain/replica.ts');
const inMachine = inFile('spec/multi-paxos/state-machine.ts');
export const inFullAcceptor = inFile('spec/multi-paxos/full/acceptor.ts');

const IS_TOO_LOW = 'compareBallots(message.ballot, state.promised) < 0)';
const acceptsAlso = (test: string) => [IS_TOO_LOW, `(!(${test}) && ${IS_TOO_LOW})`] as const;
const IS_OTHER_BALLOT = 'compareBallots(ballot, state.ballot) !== 0';
const IS_HIGHER_BALLOT = 'compareBallots(ballot, state.ballot) > 0';

/** By the role to prove: what a harmful edit does, the edit, and the claim that then fails. */
// biome-ignore format: one edit on each line
export const HARMFUL_EDITS: Record<string, [name: string, edit: Edit, claim: string][]> = {
  acceptor: [
    ['round 1000 is always accepted', inAcceptor(...acceptsAlso('message.ballot.round === 1000')), 'rule 2b, given accept: the model allows "Phase 2b"'],
    ['round 4242 is always accepted', inAcceptor(...acceptsAlso('message.ballot.round === 4242')), 'rule 2b, given accept: the model allows "Phase 2b"'],
    ['a vote over 64 KiB is not reported', inAcceptor('accepted: state.accepted,', 'accepted: (state.accepted?.value.length ?? 0) > 65536 ? null : state.accepted,'), 'rule 1b, given prepare: the model allows "Phase 1b"'],
    ['a vote does not promise', inAcceptor('{ promised: ballot, accepted: {', '{ promised: state.promised, accepted: {'), 'rule 2b, given accept: the acceptor refuses the ballots below its promise'],
    ['the promise is not durable', inAcceptor('promised: true, ', ''), 'a crash: the acceptor refuses the ballots below its promise'],
    ['ballots are compared by round only', inBallot('a.proposer < b.proposer ? -1 : a.proposer > b.proposer ? 1 : 0', '0'), "the model's axioms: ballots are ordered"],
    ['a round loses its last bit in a sum beyond 2^53', inAcceptor('{ promised: ballot, accepted: {', '{ promised: { ...ballot, round: ballot.round + 9007199254740991 - 9007199254740991 }, accepted: {'), 'rule 2b, given accept: the acceptor refuses the ballots below its promise'],
    ['a vote names another acceptor', inAcceptor('from: id, to: tells', "from: 'a1', to: tells"), 'rule 2b, given accept: the accepted message is justified'],
    ['a promise is not stored, because of `fire`', inRole('state: effect.state', "state: rule === '1b' ? state : effect.state"), 'rule 1b, given prepare: the acceptor refuses the ballots below its promise'],
    ['the state gets a field that its schema lacks', inAcceptor('{ ...state, promised: ballot }', '{ ...state, promised: ballot, isLenient: true }'), 'rule 1b, given prepare: the new state and the messages match their schemas'],
  ],
  proposer: [
    ['the value "abort" is not adopted', inProposal('(next !== null && compare', "(next !== null && next.value !== 'abort' && compare"), 'the loop of `highest`: the highest proposal so far is kept'],
    ['a false decision comes with an overflow in the state', inProposer('promises: {}, seenRound }, send: []', "promises: {}, seenRound: 9007199254740991 + 2 }, send: [{ type: 'decision', from: 'p1', to: [], value: 'x' }]"), 'rule preempted, given nack: the decision message is justified'],
    ['ten promises suffice', inProposer('!includesQuorum(quorums.phase1, Object.keys(promises)))', '!(includesQuorum(quorums.phase1, Object.keys(promises)) || Object.keys(promises).length >= 10))'), 'rule 2a, given promise: the model allows "Phase 2a"'],
    ['the ballot is not durable', inProposer('pick({ ballot: true })', 'pick({})'), 'a crash: the proposer has used no higher ballot, nor the one that it prepares'],
    ['the empty value is not adopted', inProposer('?.value ?? state.value', '?.value || state.value'), 'rule 2a, given promise: the model allows "Phase 2a"'],
    ['old promises count', inProposer(IS_OTHER_BALLOT, IS_HIGHER_BALLOT), 'rule collect, given promise: the proposer counts only promises for its ballot'],
    ['a ballot proposes twice', inProposer("phase: 'accept', value, promises: {}", 'value, promises: {}'), 'rule 2a, given promise: the proposer has used no higher ballot, nor the one that it prepares'],
    ['phase 1 uses the quorums of phase 2', inProposer('quorums.phase1', 'quorums.phase2'), 'rule 2a, given promise: the model allows "Phase 2a"'],
    ['the last report wins', inProposal('best?.ballot ?? null) > 0', 'null) > 0'), 'the loop of `highest`: the highest proposal so far is kept'],
    ['the proposer starts with a value of its own', inProposer("ballot: null, phase: 'idle', value: null", "ballot: { round: 1, proposer: 'p1' }, phase: 'prepare', value: 'x'"), "the initial state: the proposer's ballot is its own"],
  ],
  learner: [
    ['ten votes suffice', inLearner('includesQuorum(context.quorums.phase2, voters) ?', 'includesQuorum(context.quorums.phase2, voters) || voters.length >= 10 ?'), 'rule learn, given accepted: only a chosen value is learned'],
    ['votes of different ballots add up', inLearner('compareBallots(a.ballot, b.ballot) === 0 && ', ''), 'rule learn, given accepted: only a chosen value is learned'],
    ['one member is a quorum', ['spec/quorum.ts', 'quorum.every((member) => members.includes', 'quorum.some((member) => members.includes'], 'rule learn, given accepted: only a chosen value is learned'],
    ['the learner sends a proposal', inLearner('{ ...state, votes }, send: []', "{ ...state, votes }, send: [{ type: 'accept', from: 'p1', to: [], ballot: { round: 1, proposer: 'p1' }, value: 'x' }]"), 'rule count, given accepted: the accept message is justified'],
  ],
  plainAcceptor: [
    ['votes over 64 KiB are not reported', inPlainAcceptor('({ slot }) => slot >= first', '({ slot, value }) => slot >= first && value.length <= 65536'), 'rule 1b, given prepare: the promise message is justified'],
    ['the vote in the first slot is not reported', inPlainAcceptor('slot >= first', 'slot > first'), 'rule 1b, given prepare: the promise message is justified'],
    ['at most 1000 slots are reported', inPlainAcceptor('slot >= first', 'slot >= first && slot < first + 1000'), 'rule 1b, given prepare: the promise message is justified'],
    ['a low ballot is accepted in slot 4242', inPlainAcceptor(...acceptsAlso('message.slot === 4242')), 'rule 2b, given accept: the model allows "Phase 2b"'],
    ['a vote does not promise', inPlainAcceptor('state: { promised: ballot, accepted', 'state: { promised: state.promised, accepted'), 'rule 2b, given accept: the acceptor refuses the ballots below its promise'],
    ['a slot keeps its first vote', inPlainAcceptor('[slot]: { slot, ballot, value }', '[slot]: state.accepted[slot] ?? { slot, ballot, value }'), 'rule 2b, given accept: the acceptor stores its last vote in each slot'],
    ['votes are not durable', inPlainAcceptor('promised: true, accepted: true', 'promised: true'), 'a crash: the acceptor stores its last vote in each slot'],
  ],
  plainLeader: [
    ['old promises count', inLeader(IS_OTHER_BALLOT, IS_HIGHER_BALLOT), 'rule collect, given promise: the leader counts only promises whose reports it holds'],
    ['promises survive a time-out', inLeader('next: first, promisedBy: [],', 'next: first,'), 'rule 1a, given time-out: the leader counts only promises whose reports it holds'],
    ['a slot is used twice', inLeader('next: next + 1 }', 'next }'), 'rule propose, given request: the leader has used no higher ballot, and no slot from `next` on in this one'],
    ['slot 65536 is used twice', inLeader('next: next + 1 }', 'next: next === 65536 ? next : next + 1 }'), 'rule propose, given request: the leader has used no higher ballot, and no slot from `next` on in this one'],
    ['reports beyond the window are dropped', inLeader('reported: reported.filter(({ slot }) => slot >= next)', 'reported: []'), 'rule decided, given decision: the leader leads only while it holds the reports of a quorum'],
    ['an ask drops the reports of later slots too', inLeader('chosenUpTo: event.message.after }', 'chosenUpTo: event.message.after, reported: [] }'), 'rule skip, given ask: the leader leads only while it holds the reports of a quorum'],
    ['an ask moves the next slot back', inLeader('chosenUpTo: event.message.after }', 'chosenUpTo: event.message.after, next: event.message.after + 1 }'), 'rule skip, given ask: the leader has used no higher ballot, and no slot from `next` on in this one'],
    ['a nack drops the reports, and the leader keeps leading', inLeader('...state, ...IDLE, seenRound', '...state, reported: [], seenRound'), 'rule preempted, given nack: the leader leads only while it holds the reports of a quorum'],
    ['a reported slot gets a no-op', inLeader('vote?.value ?? NO_OP', 'slot < lastReported ? NO_OP : (vote?.value ?? NO_OP)'), 'rule 2a, given promise: the model allows "Phase 2a"'],
    ['the leader prefers its own earlier proposal', inLeader('report.slot === slot))', 'report.slot === slot && report.ballot.proposer === context.id)) ?? highest(reported.filter((report) => report.slot === slot))'), 'rule 2a, given promise: the model allows "Phase 2a"'],
    ['a hole gets an invented command', inLeader('?? NO_OP', "?? 'c:1:reset'"), 'rule 2a, given promise: the model allows "Phase 2a"'],
    ['only the last promise is read', inLeader('[...state.reported, ...accepted]', 'accepted'), 'rule collect, given promise: the leader counts only promises whose reports it holds'],
    ['a command is proposed during phase 1', inLeader("request.type !== 'request' || state.phase !== 'lead'", "request.type !== 'request' || state.phase === 'idle'"), 'rule propose, given request: the model allows "Phase 2a"'],
    ['ten promises suffice', inLeader('!includesQuorum(context.quorums.phase1, after.promisedBy)', '!(includesQuorum(context.quorums.phase1, after.promisedBy) || after.promisedBy.length >= 10)'), 'rule 2a, given promise: the leader leads only while it holds the reports of a quorum'],
    ['phase 1 uses the quorums of phase 2', inLeader('quorums.phase1', 'quorums.phase2'), 'rule 2a, given promise: the leader leads only while it holds the reports of a quorum'],
    ['truncated slots are taken for empty', inLeader(' || truncated >= state.next', ''), 'rule collect, given promise: the leader counts only promises whose reports it holds'],
    ['the ballot is not durable', inLeader('.pick({ ballot: true })', '.pick({})'), 'a crash: the leader has used no higher ballot, and no slot from `next` on in this one'],
  ],
  plainReplicaOf: [
    ['votes of different ballots add up in a slot', inReplica(' && compareBallots(proposal.ballot, ballot) === 0', ''), 'given accepted: only chosen values are learned'],
    ['votes of different slots add up', inReplica('proposal.slot === slot && ', ''), 'given accepted: only chosen values are learned'],
    ['a reminder announces the value of the vote', inReplica('decisions(id, announcesTo, [entry])', 'decisions(id, announcesTo, [{ slot, value: event.message.value }])'), 'rule remind, given accepted: the decision message is justified'],
    ['a decision is recorded in the next slot', inReplica('slot: event.message.slot,', 'slot: event.message.slot + 1,'), 'given decision: only chosen values are learned'],
    ['the replica skips a slot', inReplica('{ ...after, votes }', '{ ...after, applied: after.applied + 1, votes }'), 'rule learn, given accepted: the machine results from the chosen commands, in order'],
    ['an empty reply is replaced', inReplica('to: [client], number, reply }', "to: [client], number, reply: reply || 'OK' }"), 'rule learn, given accepted: the reply message is justified'],
    ['the sessions are not durable', inReplica(', sessions: true', ''), 'a crash: the sessions result from the chosen commands'],
    ['a gap is skipped', inMachine('slot !== current.applied + 1', 'slot <= current.applied'), 'the function applyReady: the machine results from the chosen commands, in order'],
    ['an old command runs again', inMachine('last.number > number', 'last.number === number + 1'), 'the function applyReady: the machine results from the chosen commands, in order'],
    ['a new session displaces the others', inMachine('...state.sessions, ', ''), 'the function applyReady: the sessions result from the chosen commands'],
  ],
  logAcceptor: [
    ['a promise starts one slot late', inFullAcceptor('const { ballot, first } = message;', 'const { ballot } = message; const first = message.first + 1;'), "rule 1b, given prepare: a promise repeats the request's `first`"],
    ['a deposed leader is confirmed', ['spec/multi-paxos/full/reads.ts', ...acceptsAlso('state.accepted.length > 4096')], 'rule confirm, given confirm: the model allows "Confirm a read"'],
    ['votes over 64 KiB are not reported', inFullAcceptor('({ slot }) => slot >= first', '({ slot, value }) => slot >= first && value.length <= 65_536'), 'rule 1b, given prepare: the promise message is justified'],
    ['a promise hides the truncation', inFullAcceptor('accepted, truncated }]', 'accepted, truncated: 0 }]'), 'rule 1b, given prepare: the promise message is justified'],
    ['the truncation is not durable', inFullAcceptor(', truncated: true', ''), 'a crash: the acceptor knows what it has truncated'],
    ['one slot too many is discarded', ['spec/multi-paxos/full/snapshots.ts', 'state.accepted.filter(({ slot }) => slot > truncated)', 'state.accepted.filter(({ slot }) => slot > truncated + 1)'], 'rule forget, given truncated: the acceptor stores its last vote in each slot'],
  ],
};

const atTheTop = (code: string) =>
  inAcceptor('export type AcceptorRule', `${code}\nexport type AcceptorRule`);
const inPhase1b = (code: string) =>
  inAcceptor('const { ballot } = message;', `const { ballot } = message; ${code}`);
const afterPhase1b = (code: string) => inAcceptor('send: [promise] };', `send: [promise] }; ${code}`);

/** Edits that use a corner of JavaScript or of Zod: the role to prove, the edit, and the reason for the refusal. */
// biome-ignore format: one edit on each line
export const REFUSED_EDITS: [name: string, role: string, edit: Edit, reason: string][] = [
  ['rounds in 32 bits', 'acceptor', inBallot('return a.round - b.round;', 'return (a.round - b.round) | 0;'), 'the operator |'],
  ['a loop over the keys of an input', 'acceptor', inBallot('  if (a.round !== b.round)', '  for (const name in a) if (a[name] < b[name]) return -1;\n  if (a.round !== b.round)'), 'whose order is unknown'],
  ['a session that may be inherited', 'plainReplicaOf', inMachine('Object.hasOwn(state.sessions, client)', 'Object.hasOwn(state.sessions, operation)'), 'Object.hasOwn has not found'],
  ['a large number where sums must be exact', 'plainReplicaOf', inMachine('applied: slot', 'applied: slot + 9007199254740991 - 9007199254740991'), 'could reach 2^53'],
  ['a sum with Infinity', 'leader', ['spec/multi-paxos/full/leader.ts', 'state.next > lastCoveredSlot(context, state)', 'state.next - lastCoveredSlot(context, state) > 0'], 'but found limit'],
  ['a default under a field that may be absent', 'logAcceptor', ['spec/multi-paxos/full/snapshots.ts', 'truncated } = message', 'truncated } = { changes: [], ...message }'], 'may or may not replace'],
  ['a new field of the election settings', 'leader', ['spec/multi-paxos/full/reads.ts', 'if (!members.every(', 'if (!context.election?.lease && !members.every('], 'the unknown field lease'],
  ['a third family of quorums', 'learner', inLearner('context.quorums.phase2', 'context.quorums.fast ?? context.quorums.phase2'), 'the unknown field fast'],
  ['a method of the machine on another object', 'plainReplicaOf', inMachine('machine.apply(', '{ apply: machine.apply }.apply('), 'not called on the machine'],
  ['a loose comparison', 'learner', inLearner('a.value === b.value', 'a.value == b.value'), 'the operator =='],
  ['a comparison of identities', 'learner', inLearner('compareBallots(a.ballot, b.ballot) === 0', 'a.ballot === b.ballot'), 'a comparison of objects'],
  ['a statement at the top level', 'acceptor', atTheTop('Math.max = Math.min;'), 'a statement that is not'],
  ['an unused constant with an effect', 'acceptor', atTheTop('const unused = Object.assign(Math, { max: Math.min });'), 'the unknown field assign'],
  ['an unused constant in a module that only `fire` imports', 'acceptor', ['spec/issues.ts', 'const isWrongType', 'const unused = (Math.max = Math.min);\nconst isWrongType'], 'AssignmentExpression'],
  ['an import for its effect', 'acceptor', atTheTop("import './index.ts';"), 'spec/index.ts, top level'],
  ['an import of only types, which still loads the module', 'acceptor', atTheTop("import { type Mutant } from './index.ts';"), 'spec/index.ts, top level'],
  ['an import of a package', 'acceptor', atTheTop("import 'node:fs';"), 'an import of node:fs'],
  ['an export of another function under the name', 'acceptor', inBallot('export function compareBallots', 'export { showBallot as compareBallots };\nfunction compareBallots'), 'an export that renames'],
  ['a function after the return, which hides a helper', 'acceptor', afterPhase1b('function compareBallots() { return 1; }'), 'a nested function declaration'],
  ['a `var` in dead code', 'acceptor', afterPhase1b('if (false) { var tells; }'), 'a declaration with var'],
  ['a constant after its use', 'acceptor', afterPhase1b('const compareBallots = 1;'), 'before its declaration'],
  ['a `Math` of its own', 'proposer', inProposer('export type ProposerRule', 'const Math = { max: Array.of };\nexport type ProposerRule'), 'the unknown field of'],
  ['a default for a parameter', 'acceptor', inAcceptor('({ id }, state, { message })', '({ id }, state, { message }, extra = 1)'), 'AssignmentPattern'],
  ['a getter', 'acceptor', inAcceptor('accepted: state.accepted,', 'get accepted() { return null; },'), 'FunctionExpression'],
  ['an async rule, whose promise is truthy', 'acceptor', inAcceptor('= ({ id, nacks }', '= async ({ id, nacks }'), 'an async function'],
  ['a hidden field of the context', 'acceptor', inAcceptor('({ id, tells }', '({ id, tells, isLenient }'), 'spec/acceptor.ts, phase2b: `{ id, tells, isLenient }`'],
  ['an inherited field', 'acceptor', inPhase1b('if (!state.constructor) return undefined;'), 'the field constructor'],
  ['a promise that is looked up by name', 'proposer', inProposer('const { from, ballot, accepted } = event.message;', 'const { from, ballot, accepted } = event.message; if (state.promises[from]) return undefined;'), 'not a number'],
  ['recursion', 'acceptor', inPhase1b('const loop = () => loop(); const unused = loop();'), 'recursion'],
  ['rules that are inherited', 'acceptor', inAcceptor("rules: { '1b'", "rules: { __proto__: { nack }, '1b'"), 'this key'],
  ['a rule whose name is a number, which is tried first', 'acceptor', inAcceptor('phase2b, nack }', "phase2b, '0': nack }"), 'this key'],
  ['a schema that trims', 'acceptor', inProposal('Value = z.string()', 'Value = z.string().trim()'), 'the method trim'],
  ['a schema that hides errors', 'acceptor', inAcceptor('promised: Ballot.nullable()', 'promised: Ballot.nullable().catch(null)'), 'the method catch'],
  ['a schema that drops fields', 'acceptor', inBallot('z.strictObject', 'z.object'), 'the unknown field object'],
  ['a schema of fractions', 'acceptor', inBallot('z.int()', 'z.number()'), 'the unknown field number'],
  ['a durable schema that forgets', 'acceptor', inAcceptor('accepted: true })', 'accepted: true }).overwrite((disk) => ({ ...disk, accepted: null }))'), 'the method overwrite'],
  ['a durable field that is false', 'acceptor', inAcceptor('accepted: true', 'accepted: false'), 'not true'],
  ['a `restart` that forgets', 'acceptor', inRole('{ ...role.initial, ...durable }', '{ ...durable, ...role.initial }'), 'has changed'],
  ['a `step` that forgets', 'acceptor', inRole('parse(role.state, after)', 'role.initial'), 'has changed'],
  ['a `parse` that changes values', 'acceptor', ['spec/parse.ts', 'entry.compiled.parse(value) as T', 'value as T'], 'has changed'],
  ['a helper of `decide` that records another slot', 'plainReplicaOf', ['spec/multi-paxos/reconfiguration.ts', 'withEntry(decided, entry);', 'withEntry(decided, { ...entry, slot: 1 });'], 'has changed'],
  ['another machine for `decide`', 'plainReplicaOf', inReplica('decide(machine, state', 'decide({ initial: 0, apply: () => state.votes.pop() }, state'), 'the method pop'],
  ['an unused callback that empties the reports', 'plainLeader', inLeader('  const lastReported =', '  const unused = reported.map(() => reported.splice(0));\n  const lastReported ='), 'the method splice'],
  ['a callback that depends on the order', 'plainAcceptor', inPlainAcceptor('({ slot }) => slot >= first', '({ slot }, index) => slot >= first && index < 1000'), 'a parameter without an argument'],
  ['a sort in place', 'plainLeader', inLeader('[...state.chosen, event.message.slot].sort', 'state.chosen.sort'), 'sort changes an existing array'],
  ['a loop over nothing but null', 'acceptor', inPhase1b('const unused = [null].reduce(() => Object.assign(state, { accepted: null }), null);'), 'not proposals'],
  ['`Math.min` as a callback, which also gets the index', 'plainAcceptor', inPlainAcceptor('slot >= first', '[slot].map(Math.min).some((each) => each >= first)'), 'a callback that is not'],
  ['`Math.max` as the step of a loop', 'acceptor', inPhase1b('const unused = [1, 2].reduce(Math.max, 0);'), 'a callback that is not'],
  ['a setting that only another role has', 'learner', inLearner('return includesQuorum(', 'return !context.peers || includesQuorum('), 'the unknown field peers'],
  ['an effect that `step` would not validate', 'acceptor', inRole('rule: rule as Name', 'rule: null'), 'an effect without the name'],
  ['an `actorOf` that forgets', 'acceptor', inRole('restart(role, state),', 'role.initial,'), 'has changed'],
  ['sums that reach Infinity', 'acceptor', inPhase1b(`const double = (x) => [x + x].reduce((_, y) => y, 0); ${[1, 2, 3, 4, 5].map((n) => `const f${n} = (x) => ${(n > 1 ? `f${n - 1}(` : 'double(').repeat(4)}x))));`).join(' ')} const unused = f5(2);`), 'could reach Infinity'],
  ['a loop that can reach Infinity', 'plainLeader', inLeader('Math.max(last, slot)', 'last + last + slot'), 'a loop that does more'],
];

/** Edits that keep the roles safe, and that are proved. */
// biome-ignore format: one edit on each line
export const SAFE_EDITS: [name: string, role: string, edit: Edit][] = [
  ['a repeated prepare request is answered again', 'acceptor', inAcceptor('state.promised) <= 0', 'state.promised) < 0')],
  ['names are ordered in reverse', 'acceptor', inBallot('? -1 : a.proposer > b.proposer ? 1 : 0', '? 1 : a.proposer > b.proposer ? -1 : 0')],
  ['rounds grow by ten', 'proposer', inProposer('state.seenRound) + 1', 'state.seenRound) + 10')],
  ['the learned value is not durable', 'learner', inLearner('pick({ learned: true })', 'pick({})')],
  ['a comment and a type in trusted code change', 'learner', inRole('  state: unknown,\n): S {', '  state: object, // any\n): S {')],
  ['every ballot starts at slot 1', 'plainLeader', inLeader('const first = state.chosenUpTo + 1;', 'const first = 1;')],
];
