"""A replica of plain Multi-Paxos: synod check multi-paxos --replica "python3 examples/python/replica.py" --replicas 1

The comments name the rules of spec/multi-paxos/plain/replica.ts."""

from synod import key, log_role, quorum

NO_OP = "no-op"
READ = "?"
MAX_SLOTS_PER_ANSWER = 1000


class Replica:
    def __init__(self, me, disk):
        self.me, self.disk = me, disk
        if not disk:
            # A server must write these fields atomically, or it may apply a command twice after a crash.
            disk.update(decided={}, applied=0, machine="", sessions={})
        self.votes = {}  # By undecided slot, a set of (ballot, acceptor).

    def handle(self, message):
        kind = message["type"]
        if kind == "accepted" and message["slot"] in self.disk["decided"]:
            # Rule remind. Without it, a leader that has missed or forgotten this decision waits forever.
            return self.announce(message["slot"], self.disk["decided"][message["slot"]])
        if kind == "accepted":
            return self.learn(message)
        if kind == "decision" and message["slot"] not in self.disk["decided"]:  # Rule learn-decision.
            return self.decide(message["slot"], message["value"])
        if kind == "catch-up":  # Rule ask.
            return [{"type": "ask", "after": self.disk["applied"]}]
        if kind == "ask":  # Rule supply.
            slots = range(message["after"] + 1, message["after"] + 1 + MAX_SLOTS_PER_ANSWER)
            missed = [entry for entry in self.log()["decided"] if entry["slot"] in slots]
            return [{"type": "decision", "to": [message["from"]], **entry} for entry in missed]
        return []

    def learn(self, vote):
        """Rule learn. Votes of different ballots do not add up, even if they are for the same value."""
        slot, value = vote["slot"], vote["value"]
        self.votes.setdefault(slot, set()).add((key(vote["ballot"]), vote["from"]))
        voters = {acceptor for ballot, acceptor in self.votes[slot] if ballot == key(vote["ballot"])}
        if not quorum(self.me["quorums"]["phase2"], voters):
            return []
        return self.announce(slot, value) + self.decide(slot, value)

    def announce(self, slot, value):
        return [{"type": "decision", "slot": slot, "value": value}] if self.me["announcesTo"] else []

    def decide(self, slot, value):
        """Applies slots in order. A decision that closes a gap can make several slots ready."""
        self.votes.pop(slot, None)
        self.disk["decided"][slot] = value
        replies = []
        while self.disk["applied"] + 1 in self.disk["decided"]:
            self.disk["applied"] += 1
            command = self.disk["decided"][self.disk["applied"]]
            if command != NO_OP:
                replies += self.apply_once(command)
        return replies if self.me["replies"] else []

    def apply_once(self, command):
        """A command that a client has retried may be chosen in two slots. The second copy only repeats the reply."""
        client, digits, operation = command.split(":", 2)
        number, sessions = int(digits), self.disk["sessions"]
        last_number = sessions[client]["number"] if client in sessions else 0
        if number < last_number:
            return []
        if number > last_number:
            sessions[client] = {"number": number, "reply": self.execute(operation)}
        return [{"type": "reply", "to": [client], **sessions[client]}]

    def execute(self, operation):
        """The checker's state machine appends a letter to a string, and replies with the whole string."""
        if operation != READ:
            self.disk["machine"] += operation
        return self.disk["machine"]

    def state(self):
        return {"votes": {slot: sorted(votes) for slot, votes in self.votes.items()}}

    def log(self):
        decided = [{"slot": slot, "value": value} for slot, value in sorted(self.disk["decided"].items())]
        return {**self.disk, "decided": decided, "truncated": 0}


if __name__ == "__main__":
    log_role(Replica)
