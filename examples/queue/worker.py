"""Puts two orders into a queue and handles them, even if the leader dies. Usage: worker.py URL"""

import http.client
import json
import sys
import time
import urllib.error
import urllib.request
from typing import Any

# urllib does not follow the redirect of a POST, so a follower must forward the request to the leader.
HEADERS = {"Content-Type": "application/json", "Mq-Forward": "true"}


def post(path: str, body: Any = None, headers: Any = None) -> Any:
    data = json.dumps(body or {}).encode()
    request = urllib.request.Request(f"{sys.argv[1]}/v1/{path}", data, HEADERS | (headers or {}))
    deadline = time.monotonic() + 60
    while True:
        try:
            with urllib.request.urlopen(request, timeout=10) as response:
                return json.load(response)
        except (OSError, http.client.HTTPException) as error:
            if isinstance(error, urllib.error.HTTPError) and 400 <= error.code < 500:
                if error.headers["Mq-Error"] in ("QUEUE_EMPTY", "RECEIPT_STALE"):
                    return {"messages": []}
                sys.exit(f"{path} failed: {error.read().decode()}")
            if time.monotonic() > deadline:
                sys.exit(f"{path} may or may not have taken effect: {error}")
            time.sleep(0.2)


# In a session, a request takes effect once, however often it is retried.
session = {"Mq-Session": str(post("sessions")["session"])}
post("topics/orders/messages", {"messages": ["a pen", "a dragon"]}, session | {"Mq-Sequence": "1"})

while orders := post("topics/orders/messages/lease?leaseMillis=60000&waitMillis=2000")["messages"]:
    order = orders[0]
    if "dragon" in order["message"]:
        print(f"cannot ship {order['message']} (attempt {order['attempt']})")
        post("topics/orders/messages/return", {"receipts": [order["receipt"]]})
    else:
        print(f"shipped {order['message']}")
        post("topics/orders/messages/acknowledge", {"receipts": [order["receipt"]]})

letters = post("topics/failed/messages/take?max=10", headers=session | {"Mq-Sequence": "2"})
for letter in letters["messages"]:
    print(f"dead letter: {letter['message']}")
