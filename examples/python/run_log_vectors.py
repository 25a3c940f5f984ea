"""Tests the roles of the log: synod vectors multi-paxos --out vectors, then python3 examples/python/run_log_vectors.py vectors/plain-*"""

import json
import pathlib
import sys

from leader import Leader
from log_acceptor import LogAcceptor
from replica import Replica


def comparable(messages):
    """Leaves addresses to the network layer, except that only the replica knows which client a reply is for."""
    return {
        json.dumps({**message, "from": None, "to": message["to"] if message["type"] == "reply" else None}, sort_keys=True)
        for message in messages
    }


def failure(vector, roles):
    me, disk = vector["self"], {}
    start = roles[me["role"]]
    actor = start(me, disk)
    for at, step in enumerate(vector["steps"], 1):
        if step["type"] == "restart":
            actor = start(me, disk)
            continue
        sent = actor.handle(step["event"].get("message", step["event"]))
        differences = comparable(sent) ^ comparable(step["send"])
        if differences - comparable(step.get("may", [])):
            return f"step {at}: sends {sent}, expected {step['send']}"
    return None


def main(paths, roles):
    for path in paths:
        lines = pathlib.Path(path).read_text("utf-8").splitlines()
        for number, line in enumerate(lines, 1):
            if problem := failure(json.loads(line), roles):
                sys.exit(f"{path}: line {number}: {problem}")
        print(f"{path}: {len(lines)} vectors passed")


if __name__ == "__main__":
    main(sys.argv[1:] or sys.exit(__doc__), {"log-acceptor": LogAcceptor, "leader": Leader, "replica": Replica})
