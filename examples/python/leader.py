"""A leader of plain Multi-Paxos: synod check multi-paxos --leader "python3 examples/python/leader.py"

The comments name the rules of spec/multi-paxos/plain/leader.ts."""

from synod import key, log_role, quorum

NO_OP = "no-op"


class Leader:
    def __init__(self, me, disk):
        self.me, self.disk = me, disk
        disk.setdefault("round", 0)
        self.seen_round = 0  # The round that a nack has reported.
        self.chosen_up_to = 0  # All slots up to this one are decided.
        self.chosen = set()  # The later slots that are decided.
        self.step_down()

    def step_down(self):
        self.phase = "idle"
        self.promised_by = set()
        self.reported = {}  # By slot, the highest reported proposal that has yet to be proposed again.
        self.next_slot = 1

    def handle(self, event):
        kind = event["type"]
        if kind == "time-out":
            return self.start_ballot()
        if kind == "promise" and self.phase == "prepare" and event["ballot"] == self.ballot():
            return self.collect(event)
        if kind == "request" and self.may_propose():  # Rule propose. A client retries a request that is dropped.
            return [self.propose(event["value"])]
        if kind == "decision":  # Rule decided.
            self.chosen.add(event["slot"])
            return self.move_window()
        if kind == "ask" and self.is_from_own_server(event) and event["after"] > self.chosen_up_to:  # Rule skip.
            self.chosen_up_to = event["after"]
            return self.move_window()
        if kind == "nack" and self.phase != "idle" and event["ballot"] == self.ballot():  # Rule preempted.
            self.seen_round = event["promised"]["round"]
            self.step_down()
        return []

    def start_ballot(self):
        """Rule 1a. The round is stored first, because a ballot that is used twice could get two values in a slot."""
        self.step_down()
        self.disk["round"] = max(self.disk["round"], self.seen_round) + 1
        self.phase, self.next_slot, self.seen_round = "prepare", self.chosen_up_to + 1, 0
        return [{"type": "prepare", "ballot": self.ballot(), "first": self.next_slot}]

    def collect(self, promise):
        """Rules collect and 2a. Each slot is an instance of Paxos, so reports are compared slot by slot."""
        # A promise that leaves out a slot from `next_slot` on could hide a chosen value.
        if promise["first"] > self.next_slot or promise["truncated"] >= self.next_slot:
            return []
        self.promised_by.add(promise["from"])
        for report in promise["accepted"]:
            highest = self.reported.get(report["slot"])
            if highest is None or key(report["ballot"]) > key(highest["ballot"]):
                self.reported[report["slot"]] = report
        if quorum(self.me["quorums"]["phase1"], self.promised_by):
            self.phase, self.promised_by = "lead", set()
        return self.propose_reported()

    def is_from_own_server(self, ask):
        """If a server has one name for all its roles, its `ask` reaches the other leaders too."""
        is_other_server = ask["from"] != self.me["id"] and ask["from"] in self.me["acceptors"]
        return not is_other_server and self.me["id"] in ask["to"]

    def move_window(self):
        while self.chosen_up_to + 1 in self.chosen:
            self.chosen_up_to += 1
        self.chosen = {slot for slot in self.chosen if slot > self.chosen_up_to}
        return self.propose_reported()

    def propose_reported(self):
        """Proposes the reported values, and no-ops between them. Reports beyond the window wait until it moves.

        So whenever the window has room for a new command, no report is left."""
        if self.phase == "lead" and self.reported and self.next_slot <= self.chosen_up_to:
            self.next_slot = self.chosen_up_to + 1
            self.reported = {slot: report for slot, report in self.reported.items() if slot >= self.next_slot}
        sent = []
        while self.reported and self.may_propose():
            report = self.reported.pop(self.next_slot, None)
            sent.append(self.propose(report["value"] if report else NO_OP))
        return sent

    def may_propose(self):
        return self.phase == "lead" and self.next_slot <= self.chosen_up_to + self.me["window"]

    def propose(self, value):
        slot = self.next_slot
        self.next_slot += 1
        return {"type": "accept", "ballot": self.ballot(), "slot": slot, "value": value}

    def ballot(self):
        return {"round": self.disk["round"], "proposer": self.me["id"]}

    def state(self):
        return {
            "phase": self.phase,
            "next_slot": self.next_slot,
            "seen_round": self.seen_round,
            "promised_by": sorted(self.promised_by),
            "reported": self.reported,
            "chosen_up_to": self.chosen_up_to,
            "chosen": sorted(self.chosen),
        }


if __name__ == "__main__":
    log_role(Leader, features=["nacks", "skips"])
