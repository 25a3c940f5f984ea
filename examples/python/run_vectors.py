"""Tests the examples against vectors: synod vectors --out vectors, then python3 examples/python/run_vectors.py vectors"""

import json
import pathlib
import sys

import acceptor
from learner import Learner
from proposer import Proposer


class Acceptor:
    def __init__(self, _actor):
        self.state = acceptor.INITIAL

    def restart(self):
        """All of this acceptor's state is durable. Yours must drop its memory here, and read its storage again."""

    def receive(self, message):
        self.state, send = acceptor.step(None, self.state, {"message": message})
        return send


def take(actor, step):
    """What the implementation sends; whom it is for is left to the network here, and order does not matter."""
    if step["type"] == "restart":
        return actor.restart() or []
    event = step["event"]
    had_learned = getattr(actor, "learned", None) is not None
    sent = actor.start(event["value"]) if event["type"] == "start" else actor.receive(event["message"])
    # A vector shows the step in which a learner learns as a decision, even if the learner informs nobody.
    has_learned = getattr(actor, "learned", None) is not None
    return sent or ([{"type": "decision", "value": actor.learned}] if has_learned and not had_learned else [])


def bare(messages):
    return {json.dumps({k: v for k, v in m.items() if k not in ("from", "to")}, sort_keys=True) for m in messages}


def fits(sent, step):
    """Whether all that is needed is sent, and nothing but that and what may be sent as well."""
    sent, needed, free = bare(sent), bare(step["send"]), bare(step.get("may", []))
    return needed - free <= sent <= needed | free


def main(folder, roles):
    for entry in json.loads((folder / "manifest.json").read_text("utf-8"))["files"]:
        for number, line in enumerate((folder / entry["file"]).read_text("utf-8").splitlines(), 1):
            actor = roles[entry["self"]["role"]](entry["self"])
            for at, step in enumerate(json.loads(line)["steps"]):
                if not fits(sent := take(actor, step), step):
                    sys.exit(f"{entry['file']}: line {number}: step {at}: sends {sent}, expected {step['send']}")
        print(f"{entry['file']}: {entry['vectors']} vectors passed")


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), {"acceptor": Acceptor, "proposer": Proposer, "learner": Learner})
