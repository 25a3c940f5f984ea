"""A Raft server (Figure 2 of the paper) as pure functions: synod check raft --server "python3 examples/python/raft.py"

To run on a real clock, the server would also need regular heartbeats, which reset the election timer.
MISTAKE=votes-twice makes it wrong; the other mistakes are named where they are made.
"""

import os

from synod import stateless

MISTAKE = os.environ.get("MISTAKE")


def initial(_me):
    return follower(term=0, vote=None, log=[], commit=0)


def restart(server):
    """Term, vote and log are on disk before a message leaves; the rest is lost in a crash."""
    term = 0 if MISTAKE == "forgets-term" else server["term"]
    vote = None if MISTAKE in ("forgets-vote", "forgets-term") else server["vote"]
    return follower(term, vote, server["log"], commit=0)


def follower(term, vote, log, commit):
    return {"role": "follower", "term": term, "vote": vote, "log": log, "commit": commit}


def step(me, server, event):
    """The next state of a server, and the messages that it sends."""
    others = [each for each in me["servers"] if each != me["id"]]
    majority = len(me["servers"]) // 2 + 1
    if event["type"] == "time-out":
        return campaign(me["id"], server, others)
    if event["type"] == "command":
        if server["role"] != "leader":
            return server, []
        server["log"].append({"term": server["term"], "command": event["command"]})
        return server, [append_to(server, each) for each in others]
    message = event["message"]
    if message["term"] > server["term"]:
        server = follower(message["term"], None, server["log"], server["commit"])
    if message["type"] == "request-vote":
        return answer_candidate(server, message)
    if message["type"] == "vote":
        return count_vote(server, message, others, majority)
    if message["type"] == "append":
        return answer_leader(server, message)
    if message["type"] == "appended":
        return count_copy(server, message, majority)


def campaign(name, server, others):
    log, term = server["log"], server["term"] + 1
    server = {**follower(term, name, log, server["commit"]), "role": "candidate", "votes": [name]}
    last = {"lastIndex": len(log), "lastTerm": term_at(log, len(log))}
    return server, [{"to": others, "type": "request-vote", "term": term, **last}]


def answer_candidate(server, message):
    log, candidate = server["log"], message["from"]
    is_free = server["vote"] in (None, candidate) or MISTAKE == "votes-twice"
    own_last = (term_at(log, len(log)), len(log))
    is_complete = (message["lastTerm"], message["lastIndex"]) >= own_last or MISTAKE == "ignores-logs"
    granted = message["term"] == server["term"] and is_free and is_complete
    if granted:
        server["vote"] = candidate
    return server, [{"to": candidate, "type": "vote", "term": server["term"], "granted": granted}]


def count_vote(server, message, others, majority):
    is_current = message["term"] == server["term"] or MISTAKE == "counts-late-votes"
    if server["role"] != "candidate" or not message["granted"] or not is_current:
        return server, []
    server["votes"] = sorted({*server["votes"], message["from"]})
    if len(server["votes"]) < majority:
        return server, []
    del server["votes"]
    # What each follower is known to have, and what to send it next.
    server |= {"role": "leader", "match": {each: 0 for each in others}}
    server |= {"next": {each: len(server["log"]) + 1 for each in others}}
    return server, [append_to(server, each) for each in others]


def append_to(server, to):
    log, previous = server["log"], server["next"][to] - 1
    before = {"prevIndex": previous, "prevTerm": term_at(log, previous)}
    new = {"entries": log[previous:], "commit": server["commit"]}
    return {"to": to, "type": "append", "term": server["term"], **before, **new}


def answer_leader(server, message):
    log, index, entries = server["log"], message["prevIndex"], message["entries"]
    answer = {"to": message["from"], "type": "appended", "term": server["term"]}
    if message["term"] < server["term"] and MISTAKE != "accepts-old-terms":
        # The refusal only tells the term. Index 0 keeps a leader of that term from taking it for a mismatch.
        return server, [{**answer, "success": False, "index": 0}]
    server = follower(server["term"], server["vote"], log, server["commit"])
    if len(log) < index or term_at(log, index) != message["prevTerm"]:
        return server, [{**answer, "success": False, "index": index}]
    if MISTAKE == "truncates-always":
        del log[index:]
    for entry in entries:
        index += 1
        if len(log) >= index and log[index - 1]["term"] != entry["term"]:
            del log[index - 1 :]
        if len(log) < index:
            log.append(entry)
    server["commit"] = max(server["commit"], min(message["commit"], index))
    return server, [{**answer, "success": True, "index": index}]


def count_copy(server, message, majority):
    if server["role"] != "leader" or message["term"] != server["term"]:
        return server, []
    name, index = message["from"], message["index"]
    if not message["success"]:
        if index == 0 or index != server["next"][name] - 1:
            return server, []
        server["next"][name] = index
        return server, [append_to(server, name)]
    server["match"][name] = max(server["match"][name], index)
    server["next"][name] = server["match"][name] + 1
    copies = 1 + sum(known >= index for known in server["match"].values())
    # An entry of an earlier term may still be lost, even from a majority (section 5.4.2).
    is_own = term_at(server["log"], index) == server["term"] or MISTAKE == "commits-old-terms"
    if copies >= majority and is_own:
        server["commit"] = max(server["commit"], index)
    return server, []


def term_at(log, index):
    return log[index - 1]["term"] if index > 0 else 0


if __name__ == "__main__":
    stateless(initial, step, restart)
