"""The client of server.py."""

import json
import socket
import sys

addresses = {}


def answer(node, body):
    if body["type"] == "init":
        addresses.update(body["addresses"])
        return {}
    try:
        with socket.create_connection(addresses[node].split(":")) as connection:
            connection.sendall(json.dumps(body).encode() + b"\n")
            return json.loads(connection.makefile().readline())
    except (OSError, ValueError) as e:
        return {"type": "error", "code": 0, "text": str(e)}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    reply = {"type": request["type"] + "_ok", **answer(message["dest"], request), "in_reply_to": request["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
