"""A proposer as an object that keeps its state: synod check paxos --proposer "python3 examples/python/proposer.py" --crashes 1"""

from synod import key, quorum, stateful


class Proposer:
    def __init__(self, actor):
        self.id = actor["id"]
        self.quorums = actor["quorums"]["phase1"]
        self.round = 0  # The one thing that must be on disk before a prepare request leaves.
        self.restart()

    def restart(self):
        self.seen_round = 0  # The round that a nack has reported.
        self.abandon()

    def abandon(self):
        self.phase, self.value, self.promises = "idle", None, {}

    def start(self, value):
        self.round, self.seen_round = max(self.round, self.seen_round) + 1, 0
        self.phase, self.value, self.promises = "prepare", value, {}
        return [{"type": "prepare", "ballot": self.ballot()}]

    def receive(self, message):
        if message["type"] == "nack" and message["ballot"] == self.ballot() and self.phase != "idle":
            self.seen_round = message["promised"]["round"]
            self.abandon()
        if message["type"] != "promise" or message["ballot"] != self.ballot() or self.phase != "prepare":
            return []
        self.promises[message["from"]] = message["accepted"]
        if not quorum(self.quorums, self.promises):
            return []
        self.phase, self.value, self.promises = "accept", self.choose(), {}
        return [{"type": "accept", "ballot": self.ballot(), "value": self.value}]

    def choose(self):
        """The value of the highest-numbered proposal that the promises report; its own if they report none."""
        reports = [report for report in self.promises.values() if report]
        return max(reports, key=lambda report: key(report["ballot"]))["value"] if reports else self.value

    def ballot(self):
        return {"round": self.round, "proposer": self.id}

    def state(self):
        return {name: getattr(self, name) for name in ("round", "seen_round", "phase", "value", "promises")}


if __name__ == "__main__":
    stateful(Proposer)
