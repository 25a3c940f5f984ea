/** Mistakes that people make in a Raft server, as replacements in the text of examples/python/raft.py. */

/** Pairs of a text that occurs once in the example, and the text that replaces it. */
type Replacements = readonly (readonly [string, string])[];

const VOTE_CHECK = '(message["lastTerm"], message["lastIndex"]) >= own_last';
const COUNT_VOTE = 'sorted({*server["votes"], message["from"]})';
const ADOPT_TERM = 'follower(message["term"], None, server["log"], server["commit"])';
const IS_LATER = 'if message["term"] > server["term"]:';
const MISMATCH = 'if len(log) < index or term_at(log, index) != message["prevTerm"]:';
const FOLLOWER_COMMIT = 'min(message["commit"], index)';
const CONFIRM = '"success": True, "index": index';
const COPIES = 'sum(known >= index for known in server["match"].values())';
const RESTART = 'return follower(term, vote, server["log"], commit=0)';
const MAJORITY = 'len(me["servers"]) // 2 + 1';
const NO_MATCH = '"match": {each: 0 for each in others}';

export const WRITTEN_EDITS: Readonly<Record<string, Replacements>> = {
  'counts duplicate votes': [[COUNT_VOTE, '[*server["votes"], "somebody"]']],
  'half of the servers are a majority': [[MAJORITY, '(len(me["servers"]) + 1) // 2']],
  'two servers are a majority': [[MAJORITY, '2']],
  'half of the servers elect': [
    ['len(server["votes"]) < majority', '2 * len(server["votes"]) <= len(others)'],
  ],
  'half of the servers commit': [['copies >= majority', '2 * copies > len(server["match"])']],
  'a candidate does not record its own vote': [['follower(term, name, log', 'follower(term, None, log']],
  'a candidate keeps the votes of its last election': [
    ['"votes": [name]', '"votes": server.get("votes", [name])'],
  ],
  'a candidate announces its term as that of its log': [
    ['"lastTerm": term_at(log, len(log))', '"lastTerm": term'],
  ],
  'a candidate announces its commit index as its last index': [
    ['"lastIndex": len(log)', '"lastIndex": server["commit"]'],
  ],
  'the longer log wins': [[VOTE_CHECK, 'message["lastIndex"] >= len(log)']],
  'only the last terms are compared': [[VOTE_CHECK, 'message["lastTerm"] >= own_last[0]']],
  'a later term or a longer log wins': [
    [VOTE_CHECK, '(message["lastTerm"] > own_last[0] or message["lastIndex"] >= len(log))'],
  ],
  'the length is compared before the term': [
    [VOTE_CHECK, '(message["lastIndex"], message["lastTerm"]) >= own_last[::-1]'],
  ],
  'a voter compares only its committed entries': [
    [
      'own_last = (term_at(log, len(log)), len(log))',
      'own_last = (term_at(log, server["commit"]), server["commit"])',
    ],
  ],
  'an append clears the vote': [
    ['follower(server["term"], server["vote"], log', 'follower(server["term"], None, log'],
  ],
  'a later term keeps the role': [[ADOPT_TERM, '{**server, "term": message["term"], "vote": None}']],
  'a leader keeps its role in a later term': [
    [ADOPT_TERM, `{**server, "term": message["term"]} if server["role"] == "leader" else ${ADOPT_TERM}`],
  ],
  'a later term clears the commit index': [[ADOPT_TERM, 'follower(message["term"], None, server["log"], 0)']],
  'a later term drops the uncommitted entries': [
    [ADOPT_TERM, 'follower(message["term"], None, server["log"][: server["commit"]], server["commit"])'],
  ],
  'the term of an append is not adopted': [
    [IS_LATER, 'if message["term"] > server["term"] and message["type"] != "append":'],
  ],
  'the term of a response is not adopted': [
    [IS_LATER, 'if message["term"] > server["term"] and message["type"] != "appended":'],
  ],
  'a winner increments its term': [
    ['{"role": "leader", ', '{"role": "leader", "term": server["term"] + 1, '],
  ],
  'a new leader assumes that all logs match': [
    [NO_MATCH, '"match": {each: len(server["log"]) + 1 for each in others}'],
  ],
  'a new leader commits its whole log': [
    ['{"role": "leader", ', '{"role": "leader", "commit": len(server["log"]), '],
  ],
  'a new leader gives old entries its own term': [
    [
      '{"role": "leader", ',
      '{"role": "leader", "log": [{**each, "term": server["term"]} for each in server["log"]], ',
    ],
  ],
  'a leader commits a command at once': [
    [
      '        return server, [append_to(server, each)',
      '        server["commit"] = len(server["log"])\n        return server, [append_to(server, each)',
    ],
  ],
  'a leader announces its last index as committed': [['"commit": server["commit"]}', '"commit": len(log)}']],
  'a leader sends its own term as prevTerm': [
    ['"prevTerm": term_at(log, previous)', '"prevTerm": server["term"] if previous else 0'],
  ],
  'a heartbeat skips the comparison': [
    [MISMATCH, 'if len(log) < index or entries and term_at(log, index) != message["prevTerm"]:'],
  ],
  'a heartbeat truncates the log': [['if MISTAKE == "truncates-always":', 'if not entries:']],
  'a follower appends without looking for duplicates': [
    ['        if len(log) < index:\n', '        if True:\n'],
  ],
  'a follower overwrites a conflict and keeps the rest': [['del log[index - 1 :]', 'log[index - 1] = entry']],
  'a follower gives entries the term of the append': [
    ['log.append(entry)', 'log.append({**entry, "term": message["term"]})'],
  ],
  'a follower commits up to the end of its log': [[FOLLOWER_COMMIT, 'min(message["commit"], len(log))']],
  'a follower confirms its whole log': [[CONFIRM, '"success": True, "index": len(log)']],
  'a follower commits before it compares': [
    [MISMATCH, `server["commit"] = max(server["commit"], min(message["commit"], len(log)))\n    ${MISMATCH}`],
  ],
  'a refusal empties the log': [[MISMATCH, `${MISMATCH}\n        log.clear()`]],
  'a response confirms the current log of the leader': [
    ['    server["match"][name] = max(', '    index = len(server["log"])\n    server["match"][name] = max('],
  ],
  'any new entry counts as a copy': [
    [COPIES, 'sum(known > server["commit"] for known in server["match"].values())'],
  ],
  'responses are counted, not followers': [
    [
      `copies = 1 + ${COPIES}`,
      'server["acks"] = min(server.get("acks", 0) + (index > 0), majority)\n    copies = 1 + server["acks"]',
    ],
  ],
  'a leader commits its whole log with one entry': [
    ['server["commit"] = max(server["commit"], index)', 'server["commit"] = len(server["log"])'],
  ],
  'the last entry decides whether an entry is of the own term': [
    ['is_own = term_at(server["log"], index)', 'is_own = term_at(server["log"], len(server["log"]))'],
  ],
  'the log is not on disk': [[RESTART, 'return follower(term, vote, [], commit=0)']],
  'the last entry is not on disk': [[RESTART, 'return follower(term, vote, server["log"][:-1], commit=0)']],
  'only committed entries are on disk': [
    [RESTART, 'return follower(term, vote, server["log"][: server["commit"]], commit=0)'],
  ],
  'a restart commits the whole log': [
    [RESTART, 'return follower(term, vote, server["log"], len(server["log"]))'],
  ],
  'a restart takes the term from the log': [
    [RESTART, 'return follower(term_at(server["log"], len(server["log"])), vote, server["log"], commit=0)'],
  ],
  'the own vote is not on disk': [
    [
      RESTART,
      'return follower(term, vote if server["role"] == "follower" else None, server["log"], commit=0)',
    ],
  ],
  'removed entries stay on disk': [
    [
      'def step(me, server, event):',
      'def step(me, server, event):\n    disk = server["log"] + server.pop("cut", [])\n    server, send = take_step(me, server, event)\n    return {**server, "cut": disk[len(server["log"]) :]}, send\n\n\ndef take_step(me, server, event):',
    ],
    [RESTART, 'return follower(term, vote, server["log"] + server.get("cut", []), commit=0)'],
  ],
  'a replaced entry is not written to disk': [
    [
      'def step(me, server, event):',
      'def step(me, server, event):\n    disk = server.pop("disk", [])\n    server, send = take_step(me, server, event)\n    return {**server, "disk": disk + server["log"][len(disk) :]}, send\n\n\ndef take_step(me, server, event):',
    ],
    [
      RESTART,
      'return {**follower(term, vote, server.get("disk", []), commit=0), "disk": server.get("disk", [])}',
    ],
  ],
};
