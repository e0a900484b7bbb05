"""Puts two orders into a queue, and handles them. Usage: worker.py URL"""

import json
import sys
import urllib.error
import urllib.request
from typing import Any

# urllib does not follow the redirect of a POST, so a follower must forward the request to the leader.
HEADERS = {"Content-Type": "application/json", "Mq-Forward": "true"}


def post(path: str, body: Any = None) -> Any:
    data = json.dumps(body).encode() if body else b""
    request = urllib.request.Request(f"{sys.argv[1]}/v1/topics/{path}", data, HEADERS)
    try:
        with urllib.request.urlopen(request, timeout=30) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        problem = json.load(error)
        if problem["code"] == "QUEUE_EMPTY":
            return {"messages": []}
        if problem["code"] == "RECEIPT_STALE":
            return {}  # The lease has expired, so the message will be delivered again.
        sys.exit(f"{problem['code']}: {problem['detail']}")


post("orders/messages", {"messages": ["a pen", "a dragon"]})

while messages := post("orders/messages/lease?leaseMillis=60000&waitMillis=2000")["messages"]:
    order = messages[0]
    if "dragon" in order["message"]:
        print(f"cannot ship {order['message']} (attempt {order['attempt']})")
        post("orders/messages/return", {"receipts": [order["receipt"]]})
    else:
        print(f"shipped {order['message']}")
        post("orders/messages/acknowledge", {"receipts": [order["receipt"]]})

for letter in post("failed/messages/take?max=10")["messages"]:
    print(f"dead letter: {letter['message']}")
