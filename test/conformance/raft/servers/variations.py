"""Legal variations of examples/python/raft.py. The first argument names the variation; PYTHONPATH must have examples/python."""

import sys

import raft
from synod import stateless

plain = dict(vars(raft))


def hint_at_conflict(server, message):
    """A refusal says where the follower's log ends, or where the conflicting term starts (section 5.3)."""
    server, send = plain["answer_leader"](server, message)
    log, index = server["log"], message["prevIndex"]
    if send[0]["success"] or message["term"] < server["term"]:
        return server, send
    retry = len(log) + 1 if len(log) < index else [each["term"] for each in log].index(log[index - 1]["term"]) + 1
    return server, [{**send[0], "retry": retry}]


def follow_hint(server, message, majority):
    server, send = plain["count_copy"](server, message, majority)
    if not send:
        return server, []
    name = message["from"]
    server["next"][name] = max(message["retry"], server["match"][name] + 1)
    return server, [raft.append_to(server, name)]


def with_flush_timer(server):
    return {**server, "timers": ["flush"] if server["role"] == "leader" and server.get("unsent") else []}


def batch_commands(me, server, event):
    """A leader collects commands, and sends them together when a timer fires."""
    if event["type"] == "timer":
        del server["unsent"]
        return with_flush_timer(server), [raft.append_to(server, each) for each in server["next"]]
    server, send = plain["step"](me, server, event)
    if event["type"] == "command":
        server["unsent"], send = True, []
    return with_flush_timer(server), send


def pre_vote(me, server, event):
    """A server starts an election only once a majority would vote for it (section 9.6 of Ongaro's thesis)."""
    log, message = server["log"], event.get("message", {})
    last = (raft.term_at(log, len(log)), len(log))
    if event["type"] == "time-out":
        server = {**raft.follower(server["term"], server["vote"], log, server["commit"]), "preVotes": [me["id"]]}
        others = [each for each in me["servers"] if each != me["id"]]
        return server, [{"to": others, "type": "request-pre-vote", "term": server["term"] + 1, "last": last}]
    if message.get("type") == "later-term":
        is_behind = message["term"] > server["term"]
        return raft.follower(message["term"], None, log, server["commit"]) if is_behind else server, []
    if message.get("type") == "request-pre-vote":
        if message["term"] <= server["term"]:
            # Without this reply, a server with the longest log but an old term could never be elected.
            return server, [{"to": message["from"], "type": "later-term", "term": server["term"]}]
        would_vote = tuple(message["last"]) >= last
        return server, [{"to": message["from"], "type": "pre-vote", "term": message["term"]}] if would_vote else []
    if message.get("type") != "pre-vote":
        return plain["step"](me, server, event)
    if "preVotes" not in server or message["term"] != server["term"] + 1:
        return server, []
    server["preVotes"] = sorted({*server["preVotes"], message["from"]})
    if 2 * len(server["preVotes"]) <= len(me["servers"]):
        return server, []
    return plain["step"](me, server, {"type": "time-out"})


def restart_with_commit(server):
    return {**plain["restart"](server), "commit": server["commit"]}


def commit_what_all_have(server, message, majority):
    """An entry of any term is committed once every server has it (section 5.4.2)."""
    server, send = plain["count_copy"](server, message, majority)
    if server["role"] == "leader":
        server["commit"] = max(server["commit"], min(server["match"].values()))
    return server, send


def append_empty_entry(server, message, others, majority):
    """A new leader appends an empty entry (section 8)."""
    server, send = plain["count_vote"](server, message, others, majority)
    if send:
        server["log"].append({"term": server["term"], "command": None})
        send = [raft.append_to(server, each) for each in others]
    return server, send


def append_one_entry(server, to):
    append = plain["append_to"](server, to)
    return {**append, "entries": append["entries"][:1]}


def send_next_entry(server, message, majority):
    """A leader sends one entry at a time, and the next entry when that one is confirmed."""
    name = message["from"]
    known = server.get("match", {}).get(name)
    server, send = plain["count_copy"](server, message, majority)
    if server["role"] == "leader" and known < server["match"][name] < len(server["log"]):
        send = [raft.append_to(server, name)]
    return server, send


def pipeline(me, server, event):
    """A leader assumes that its appends arrive, and sends each command once (section 10.2.2 of the thesis)."""
    server, send = plain["step"](me, server, event)
    if event["type"] == "command":
        server["next"] = {each: len(server["log"]) + 1 for each in server["next"]}
    return server, send


def resend_after_match(server, message, majority):
    if server["role"] != "leader" or message["term"] != server["term"] or message["success"]:
        return plain["count_copy"](server, message, majority)
    name = message["from"]
    if message["index"] <= server["match"][name]:
        return server, []
    server["next"][name] = server["match"][name] + 1
    return server, [raft.append_to(server, name)]


def drop_conflict_at_once(server, message):
    """A follower removes a conflicting entry when it refuses, before the leader sends the right entry."""
    server, send = plain["answer_leader"](server, message)
    if not send[0]["success"] and message["term"] == server["term"]:
        del server["log"][message["prevIndex"] - 1 :]
    return server, send


def repeat_vote(server, message):
    """A server repeats its vote for a candidate without comparing the logs again."""
    if message["term"] == server["term"] and server["vote"] == message["from"]:
        return server, [{"to": message["from"], "type": "vote", "term": server["term"], "granted": True}]
    return plain["answer_candidate"](server, message)


VARIATIONS = {
    "fast-backtracking": {"answer_leader": hint_at_conflict, "count_copy": follow_hint},
    "batching": {
        "step": batch_commands,
        "initial": lambda me: with_flush_timer(plain["initial"](me)),
        "restart": lambda server: with_flush_timer(plain["restart"](server)),
    },
    "pre-vote": {"step": pre_vote},
    "persisted-commit": {"restart": restart_with_commit},
    "commits-what-all-have": {"count_copy": commit_what_all_have},
    "empty-entry": {"count_vote": append_empty_entry},
    "one-entry-at-a-time": {"append_to": append_one_entry, "count_copy": send_next_entry},
    "pipelining": {"step": pipeline, "count_copy": resend_after_match},
    "drops-conflict-at-once": {"answer_leader": drop_conflict_at_once},
    "repeats-vote": {"answer_candidate": repeat_vote},
}

vars(raft).update(VARIATIONS[sys.argv[1]])
stateless(raft.initial, raft.step, raft.restart, timers=sys.argv[1] == "batching")
