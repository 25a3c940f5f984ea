"""A customer who pays for two orders, one after the other: an actor of shop.ts, which Synod asks by lines of JSON."""

import json
import sys

# Takes any receipt for the one that it waits for.
CARELESS = "careless" in sys.argv


def step(order, event):
    """The order that is to be paid next, and the messages to send."""
    if event["type"] == "time-out" and order <= 2:
        return order, [{"to": "shop", "type": "pay", "order": order}]
    if event["type"] == "receive" and (event["message"]["order"] == order or CARELESS):
        return order + 1, []
    return order, []


for line in sys.stdin:
    call = json.loads(line)
    if call["type"] == "hello":
        answer = {"protocol": 1, "kind": "stateless", "restart": True}
    elif call["type"] == "init":
        answer = {"state": 1}
    elif call["type"] == "restart":  # The order is on disk.
        answer = {"state": call["state"]}
    elif call["type"] == "step":
        order, messages = step(call["state"], call["event"])
        answer = {"state": order, "send": messages}
    print(json.dumps({"id": call["id"], **answer}), flush=True)
