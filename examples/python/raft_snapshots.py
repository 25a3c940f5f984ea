"""The server of raft.py with snapshots (section 7 of the paper): synod check raft --server "python3 examples/python/raft_snapshots.py"

`snapshot` has the last index and term that it replaces, and the commands as the state of the state machine. `log` has the rest.
"""

import raft
from raft import MISTAKE
from synod import stateless

EMPTY = {"index": 0, "term": 0, "commands": []}


def initial(me):
    return {**raft.initial(me), "snapshot": EMPTY}


def restart(server):
    """The snapshot is on disk, and all that it contains is committed."""
    snapshot = EMPTY if MISTAKE == "forgets-snapshot" else server["snapshot"]
    return {**raft.restart(server), "snapshot": snapshot, "commit": snapshot["index"]}


def step(me, server, event):
    snapshot = server.pop("snapshot")
    # raft.py counts from the start of the log, so the snapshot is padded to its length. Only the last term is read.
    padding = [{"term": snapshot["term"], "command": each} for each in snapshot["commands"]]
    server["log"] = padding + server["log"]
    message = event.get("message", {})

    if event["type"] == "compact" and not snapshot["index"] < event["index"] <= server["commit"]:
        send = []
    elif event["type"] == "compact":
        index = len(server["log"]) if MISTAKE == "compacts-uncommitted" else event["index"]
        snapshot, send = take_snapshot(server["log"], index), []
    elif message.get("type") == "install-snapshot":
        server, snapshot, send = install(server, snapshot, message)
    elif message.get("type") == "append":
        server, send = raft.step(me, server, {**event, "message": skip_compacted(snapshot, message)})
    elif message.get("type") == "request-vote" and MISTAKE == "votes-without-snapshot" and server["log"] == padding:
        # Compared with a log that seems empty, every candidate is up to date.
        server, send = raft.step(me, server, {**event, "message": {**message, "lastTerm": message["term"]}})
    else:
        server, send = raft.step(me, server, event)

    server |= {"snapshot": snapshot, "log": server["log"][snapshot["index"] :]}
    return server, [replace_compacted(snapshot, each) for each in send]


def take_snapshot(log, index):
    commands = [entry["command"] for entry in log[:index]]
    if MISTAKE == "snapshot-skips-command":
        commands[-1] = None
    return {"index": index, "term": raft.term_at(log, index), "commands": commands}


def skip_compacted(snapshot, append):
    """Compacted entries are committed, so they match those of the leader."""
    compacted = snapshot["index"] - append["prevIndex"]
    if compacted <= 0:
        return append
    return {**append, "prevIndex": snapshot["index"], "prevTerm": snapshot["term"], "entries": append["entries"][compacted:]}


def replace_compacted(snapshot, message):
    """A leader sends its snapshot in place of entries that it no longer has."""
    if message["type"] != "append" or message["prevIndex"] >= snapshot["index"]:
        return message
    last = {"lastIndex": snapshot["index"], "lastTerm": snapshot["term"], "commands": snapshot["commands"]}
    return {"to": message["to"], "type": "install-snapshot", "term": message["term"], **last}


def install(server, snapshot, message):
    term, index, log = message["term"], message["lastIndex"], server["log"]
    if term < server["term"] or MISTAKE == "ignores-snapshots":
        return server, snapshot, []
    server = raft.follower(term, server["vote"] if term == server["term"] else None, log, server["commit"])
    if index > server["commit"] or MISTAKE == "installs-older-snapshot":
        is_prefix = len(log) >= index and raft.term_at(log, index) == message["lastTerm"]
        keeps_rest = (is_prefix and MISTAKE != "install-drops-log") or MISTAKE == "install-keeps-log"
        snapshot = {"index": index, "term": message["lastTerm"], "commands": message["commands"]}
        server |= {"log": [None] * index + (log[index:] if keeps_rest else []), "commit": index}
    return server, snapshot, [{"to": message["from"], "type": "appended", "term": term, "success": True, "index": index}]


if __name__ == "__main__":
    stateless(initial, step, restart, snapshots=True)
