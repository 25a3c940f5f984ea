"""The server of raft.py with timers and calls that fail: synod check raft --server "python3 examples/python/raft_timers.py"

A leader has one call in flight to each follower. It sends on the timer `heartbeat`, and commits on the timer `commit`.
"""

import raft
from raft import MISTAKE
from synod import call_id, stateless


def report(server):
    """Adds the timers that may fire, and the calls that may fail."""
    timers = ["commit", "heartbeat"] if server["role"] == "leader" else []
    return {**server, "timers": timers, "calls": sorted(server.get("waiting", {}))}


def step(me, server, event):
    message = event.get("message")
    kind = (message or event)["type"]
    send = []
    if kind == "timer" and server["role"] != "leader":
        pass  # The timer was set while the server led.
    elif kind == "fail" and event["call"] not in server.get("waiting", {}):
        pass  # The call has ended already.
    elif kind == "timer" and event["name"] == "heartbeat":
        send = replicate(server)
    elif kind == "timer" and event["name"] == "commit":
        advance_commit(server)
    elif kind == "fail":
        request = server["waiting"].pop(event["call"])
        if MISTAKE == "failure-confirms":
            server["match"][request["to"]] = request["index"]
    elif kind == "appended" and message["of"] not in server.get("waiting", {}):
        pass  # The call has ended, so nobody waits for this response.
    elif kind == "appended":
        del server["waiting"][message["of"]]
        commit = server["commit"]
        server, _ = raft.step(me, server, event)
        server["commit"] = commit
    elif kind == "append":
        server, send = raft.step(me, server, event)
        send = [{**each, "of": call_id(me["id"], message)} for each in send]
    else:
        server, send = raft.step(me, server, event)
        send = [each for each in send if each["type"] != "append"]
    return report(server), send


def replicate(server):
    waiting = server.setdefault("waiting", {})
    busy = [request["to"] for request in waiting.values()]
    send = [raft.append_to(server, each) for each in server["next"] if each not in busy]
    for each in send:
        waiting[call_id(each["to"], each)] = {"to": each["to"], "index": len(server["log"])}
    return send


def advance_commit(server):
    lengths = sorted([len(server["log"]), *server["match"].values()])
    index = lengths[(len(lengths) - 1) // 2]
    if raft.term_at(server["log"], index) == server["term"] or MISTAKE == "commits-old-terms":
        server["commit"] = max(server["commit"], index)


if __name__ == "__main__":
    stateless(lambda me: report(raft.initial(me)), step, lambda server: report(raft.restart(server)), timers=True, failingCalls=True)
