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
    send = []
    match event:
        case {"type": "timer", "name": "heartbeat"}:
            send = replicate(server)
        case {"type": "timer", "name": "commit"}:
            advance_commit(server)
        case {"type": "fail", "call": call}:
            request = server["waiting"].pop(call)
            if MISTAKE == "failure-confirms":
                server["match"][request["to"]] = request["index"]
        case {"message": {"type": "appended", "of": call}} if call not in server.get("waiting", {}):
            pass  # The call has ended, so nobody waits for this response.
        case {"message": {"type": "appended", "of": call}}:
            del server["waiting"][call]
            commit = server["commit"]
            server, _ = raft.step(me, server, event)
            server["commit"] = commit
        case {"message": {"type": "append"} as request}:
            server, send = raft.step(me, server, event)
            send = [{**each, "of": call_id(me["id"], request)} for each in send]
        case _:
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
