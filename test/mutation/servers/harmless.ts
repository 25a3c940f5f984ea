/**
 * The variants of the example server that pass the default check, grouped by the reason why they are safe. The
 * reasons are arguments, and model-labelled; the check itself shows only that no bound exposes the variant.
 */
const VARIANTS_BY_REASON: Readonly<Record<string, readonly string[]>> = {
  'Terms need only grow; where they start and how far they jump does not matter.': [
    'initial: 0 => 1',
    'campaign: 1 => 2',
  ],
  'The term of the missing entry 0 is only compared with itself, or loses against a longer log.': [
    'term_at: 0 => 1 #2',
  ],
  'A message of a later term has already made the server adopt that term, so its term is never greater.': [
    "answer_candidate: message['term'] == server['term'] => message['term'] >= server['term']",
    "count_vote: message['term'] == server['term'] => message['term'] >= server['term']",
    "count_copy: message['term'] != server['term'] => message['term'] < server['term']",
  ],
  'No entry has a later term than the leader.': [
    "count_copy: term_at(server['log'], index) == server['term'] => term_at(server['log'], index) >= server['term']",
  ],
  'This variant is safe only because the check gives commands only to leaders. examples/guards.slow.test.ts tests the guard.':
    ["step: server['role'] != 'leader' => False"],
  'An index is never negative.': ['count_copy: index == 0 => index <= 0'],
  'A leader never reads the votes that it keeps.': ["count_vote: del server['votes'] => pass"],
  'A new leader sends nothing until its first command. An append may be lost anyway.': [
    'count_vote: return (server, [append_to(server, each) for each in others]) => return server, []',
  ],
  'The refusal only tells a former leader the new term, and may be lost anyway.': [
    "answer_leader: return (server, [{**answer, 'success': False, 'index': 0}]) => return server, []",
  ],
  'The leader may take the refusal for a mismatch at index 1, and then only sends more entries.': [
    'answer_leader: 0 => 1',
  ],
  'The candidate stays a candidate, but the term has a leader, so no majority is left to vote for it.': [
    "answer_leader: server = follower(server['term'], server['vote'], log, server['commit']) => pass",
  ],
  "The example's appends reach to the end of the leader's log, which is at least its commit index.": [
    "answer_leader: min(message['commit'], index) => message['commit']",
    'a follower commits up to the end of its log',
  ],
  'A late refusal moves `next` to an index that the leader has tried before, which only repeats an append.': [
    "count_copy: index != server['next'][name] - 1 => index > server['next'][name] - 1",
    "count_copy: index != server['next'][name] - 1 => index < server['next'][name] - 1",
    "count_copy: index != server['next'][name] - 1 => False",
  ],
  'A late response lowers `match`, which counts fewer copies. The commit index cannot fall.': [
    "count_copy: max(server['match'][name], index) => index",
  ],
  'The leader keeps sending from an earlier index. A follower skips the entries that it has.': [
    "count_copy: server['next'][name] = server['match'][name] + 1 => pass",
  ],
  'The leader counts fewer copies, and commits with a later response. Only progress suffers.': [
    'count_copy: known >= index => known == index',
  ],
  'The response that completes the majority has already committed the entry.': [
    'count_copy: copies >= majority => copies == majority',
  ],
  'The candidate understates its log, so it gets fewer votes. Only progress suffers.': [
    'a candidate announces its commit index as its last index',
  ],
  'An entry of an earlier term is refused as a mismatch, so the leader only sends more entries.': [
    'a leader sends its own term as prevTerm',
  ],
  'A leader that receives its own append becomes a follower, so it never counts its copy twice.': [
    "step: each != me['id'] => True",
  ],
  'The leader skips an entry, is refused, and sends the entry then.': ['count_copy: 1 => 2 #2'],
  'The leader retries with its next command instead of at once.': [
    'count_copy: return (server, [append_to(server, name)]) => return server, []',
  ],
};

/** The reason why each harmless variant is safe, by the variant's name. */
export const HARMLESS_VARIANTS: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(VARIANTS_BY_REASON).flatMap(([reason, names]) => names.map((name) => [name, reason])),
);
