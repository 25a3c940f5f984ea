"""Wraps PySyncObj (Debian: python3-pysyncobj), which relies on TCP:

    PYTHONPATH=examples/python synod check raft --server "/usr/bin/python3 examples/libraries/pysyncobj_server.py"

The library is not changed, but the wrapper sets its deadlines and reads its private fields. PySyncObj keeps neither
its term nor its vote on disk, so the wrapper announces no restarts. It does not use the library's snapshots.
"""

import pysyncobj.syncobj as library
from pysyncobj import SyncObj, SyncObjConf
from pysyncobj.node import Node
from pysyncobj.transport import Transport

from synod import serve

# The clock stands still, so a deadline passes only when the wrapper sets it to 0.
library.monotonicTime = lambda: 1000.0

ROLES = ["follower", "candidate", "leader"]
# The first byte of a command is its kind. The library applies commands of an unknown kind as if they were empty.
EMPTY_COMMAND = bytes([library._COMMAND_TYPE.NO_OP])
CLIENT_KIND = b"c"


class NoSockets:
    def poll(self, _timeout):
        pass


library.createPoller = lambda _kind: NoSockets()


def report_entries(entries):
    return [{"term": term, "command": None if command == EMPTY_COMMAND else command[1:].decode()} for command, _, term in entries]


def standard_fields(message):
    """The library's log starts with a placeholder at index 1, so its indexes are one too high."""
    if message["type"] == "request_vote":
        last = {"lastIndex": message["last_log_index"] - 1, "lastTerm": message["last_log_term"]}
        return {"type": "request-vote", "term": message["term"], **last}
    if message["type"] == "response_vote":
        return {"type": "vote", "term": message["term"], "granted": True}
    if message["type"] == "append_entries":
        previous = {"prevIndex": message["prevLogIdx"] - 1, "prevTerm": message["prevLogTerm"]}
        new = {"entries": report_entries(message["entries"]), "commit": message["commit_index"] - 1}
        return {"type": "append", "term": message["term"], **previous, **new}
    if message["type"] == "next_node_idx":
        return {"type": "appended", "success": message["success"], "index": message["next_node_idx"] - 2}


def convert_commands(message, convert):
    """JSON has no bytes, so the commands in a message travel as text."""
    if "entries" not in message:
        return message
    return {**message, "entries": [(convert(command), index, term) for command, index, term in message["entries"]]}


class Server(Transport):
    """One server, which is also the transport of its SyncObj."""

    def __init__(self, me):
        own = Node(me["id"])
        others = [Node(name) for name in me["servers"] if name != me["id"]]
        super().__init__(None, own, others)
        self.sent = []
        self.node = SyncObj(own, others, SyncObjConf(autoTick=False), transport=self, nodeClass=Node)
        for other in others:
            self._onNodeConnected(other)

    def send(self, node, message):
        self.sent.append({"to": node.id, **standard_fields(message), "raw": convert_commands(message, bytes.decode)})
        return True

    def read(self, field):
        return getattr(self.node, f"_SyncObj__{field}")

    def expire(self, deadline):
        setattr(self.node, f"_SyncObj__{deadline}", 0)

    def step(self, event):
        if event["type"] == "time-out":
            self.expire("raftElectionDeadline")
        elif event["type"] == "timer":
            self.expire("newAppendEntriesTime")
        elif event["type"] == "command":
            self.node._applyCommand(CLIENT_KIND + event["command"].encode(), None)
        elif "message" in event:
            message = event["message"]
            self._onMessageReceived(Node(message["from"]), convert_commands(message["raw"], str.encode))
        self.node.doTick()
        sent, self.sent = self.sent, []
        return sent

    def state(self):
        state = {
            "role": ROLES[self.read("raftState")],
            "term": self.read("raftCurrentTerm"),
            "vote": self.read("votedForNodeId"),
            "log": report_entries(self.read("raftLog")[1:]),
            "commit": self.read("raftCommitIndex") - 1,
            "timers": [],
        }
        if state["role"] == "candidate":
            state["votes"] = self.read("votesCount")
        if state["role"] == "leader":
            state["timers"] = ["heartbeat"]
            state["match"] = {node.id: max(0, index - 1) for node, index in self.read("raftMatchIndex").items()}
            state["next"] = {node.id: index - 1 for node, index in self.read("raftNextIndex").items()}
        return state


server = None


def answer(call):
    global server
    if call["type"] == "hello":
        return {"protocol": 1, "kind": "stateful", "timers": True, "matchIndexes": True, "orderedLinks": True}
    if call["type"] == "reset":
        server = Server(call["self"])
        return {"state": server.state()}
    sent = server.step(call["event"])
    return {"state": server.state(), "send": sent}


serve(answer)
