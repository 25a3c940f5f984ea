"""Wraps a Raft server with callbacks: synod check raft --server "python3 examples/python/raft_callbacks.py" """

from raft_nodes import CallbackNode
from synod import raft_server


class Wrapper:
    def __init__(self, me, disk):
        self.sent = []
        self.timers = {}
        self.node = CallbackNode(me, disk, self.send, self.set_timer)

    def send(self, to, message):
        self.sent.append({**message, "to": to})

    def set_timer(self, name, _seconds, callback):
        """The checker decides when a timer fires."""
        self.timers[name] = callback

    def time_out(self):
        self.timers.pop("election")()

    def timer(self, name):
        self.timers.pop(name)()

    def command(self, command):
        self.node.submit(command)

    def receive(self, message):
        self.node.on_message(message)

    def state(self):
        timers = sorted(self.timers.keys() - {"election"})
        return {**self.node.state, "timers": timers, "electionArmed": "election" in self.timers}

    def stop(self):
        pass


if __name__ == "__main__":
    raft_server(Wrapper, timers=True)
