"""Turns mqctl's requests (docs/testing/workloads.md) into calls of Serf's RPC protocol.

An element is a user event with the name of its set. Each node writes the events that it hears to files, which it
serves over HTTP.
"""

import json
import socket
import sys
from http.client import HTTPConnection, HTTPException
from typing import Any

import msgpack

nodes: list[str] = []


def call(node: str, command: str, *arguments: dict[str, Any]) -> Any:
    """Sends a command, and returns the answers that follow its header."""
    handshake = [{"Command": "handshake", "Seq": 0}, {"Version": 1}]
    with socket.create_connection((node, 7373), 2) as agent:
        parts = [*handshake, {"Command": command, "Seq": 1}, *arguments]
        agent.sendall(b"".join(msgpack.packb(part, use_bin_type=False) for part in parts))
        answers = msgpack.Unpacker(agent.makefile("rb", buffering=0), raw=True)
        for _ in "handshake", command:
            if error := answers.unpack()[b"Error"]:
                raise OSError(error.decode())
        return None if arguments else answers.unpack()


def heard(node: str, name: str) -> list[int]:
    connection = HTTPConnection(node, 8000, timeout=2)
    connection.request("GET", f"/{name}")
    file = connection.getresponse()
    lines = file.read().split(b"\n")[:-1] if file.status == 200 else []  # The last line may be incomplete.
    return sorted({int(line) for line in lines})


def answer(node: str, body: dict[str, Any]) -> dict[str, Any]:
    kind = body["type"]
    if kind == "init":
        nodes.extend(body["addresses"])
        return {}
    if kind == "status":
        if len(call(node, "members")[b"Members"]) < len(nodes):
            return {"type": "error", "code": 11, "text": "the node has not met all others"}
        return {"role": "leader"}  # All nodes are equal.
    if kind == "add" and "element" in body:
        call(node, "event", {"Name": body["key"], "Payload": f"{body['element']}\n", "Coalesce": False})
        return {}
    if kind == "read" and body["key"].endswith("g-set"):
        return {"value": heard(node, body["key"])}
    return {"type": "error", "code": 10, "text": "only sets are supported"}


for message in map(json.loads, sys.stdin):
    request = message["body"]
    reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    try:
        reply.update(answer(message["dest"], request))
    except ConnectionRefusedError as e:
        reply.update(type="error", code=11, text=repr(e))  # The request was never sent.
    except (OSError, HTTPException, msgpack.UnpackException) as e:
        reply.update(type="error", code=0, text=repr(e))
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
