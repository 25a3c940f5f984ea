"""An acceptor of plain Multi-Paxos: synod check multi-paxos --acceptor "python3 examples/python/log_acceptor.py"

The comments name the rules of spec/multi-paxos/plain/acceptor.ts."""

from synod import key, log_role


class LogAcceptor:
    def __init__(self, _me, disk):
        self.disk = disk
        if not disk:
            disk.update(promised=None, accepted={})  # One promise for all slots, and the last vote of each slot.

    def handle(self, message):
        disk, kind, ballot = self.disk, message["type"], message.get("ballot")
        if kind == "prepare" and key(ballot) > key(disk["promised"]):  # Rule 1b.
            disk["promised"] = ballot
            first = message["first"]
            votes = [vote for slot, vote in sorted(disk["accepted"].items()) if slot >= first]
            return [{"type": "promise", "ballot": ballot, "first": first, "accepted": votes, "truncated": 0}]
        if kind == "accept" and key(ballot) >= key(disk["promised"]):  # Rule 2b.
            disk["promised"] = ballot
            slot = message["slot"]
            disk["accepted"][slot] = {"slot": slot, "ballot": ballot, "value": message["value"]}
            return [{"type": "accepted", **disk["accepted"][slot]}]
        if kind in ("prepare", "accept") and key(ballot) < key(disk["promised"]):  # Rule nack.
            return [{"type": "nack", "ballot": ballot, "promised": disk["promised"]}]
        return []

    def state(self):
        return {}  # The whole state is on disk.


if __name__ == "__main__":
    log_role(LogAcceptor)
