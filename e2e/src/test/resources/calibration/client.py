"""The client of server.py."""

import json
import socket
import sys

addresses = {}
connections = {}


def answer(node, body):
    if body["type"] == "init":
        addresses.update(body["addresses"])
        return {}
    try:
        if node not in connections:
            connections[node] = socket.create_connection(addresses[node].split(":"))
        connections[node].sendall(json.dumps(body).encode() + b"\n")
        return json.loads(connections[node].makefile().readline())
    except (OSError, ValueError) as e:
        connections.pop(node, None)
        return {"type": "error", "code": 0, "text": str(e)}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    reply = {"type": request["type"] + "_ok", **answer(message["dest"], request), "in_reply_to": request["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
