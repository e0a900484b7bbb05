"""Registers on n1. When n1 does not answer, the other nodes serve stale reads, unless NO_CACHE is set."""

import contextlib
import json
import os
import socket
import socketserver
import threading
from typing import Any

node = socket.gethostname()
values: dict[str, Any] = {}
lock = threading.Lock()
log = open("log", "a+")
os.fsync(log.fileno())
os.fsync(os.open(".", os.O_RDONLY))
log.seek(0)
for line in log:
    with contextlib.suppress(ValueError):  # A power loss may have torn this write, which was never confirmed.
        values.update(json.loads(line))


def apply(request: dict[str, Any]) -> dict[str, Any]:
    key = request["key"]
    with lock:
        if request["type"] == "cas" and values.get(key) != request["from"]:
            return {"type": "error", "code": 22}
        if request["type"] == "read":
            return {"value": values.get(key)}
        value = request.get("to", request.get("value"))
        try:
            log.write("\n" + json.dumps({key: value}))
            log.flush()
            os.fsync(log.fileno())
        except OSError:
            os._exit(1)  # What the disk holds is unknown now.
        values[key] = value
        return {}


class Handler(socketserver.StreamRequestHandler):
    peer: socket.socket | None = None

    def forward(self, request: dict[str, Any]) -> dict[str, Any]:
        try:
            self.peer = self.peer or socket.create_connection(("n1", 7000), 1)
            self.peer.sendall(json.dumps(request).encode() + b"\n")
            answer: dict[str, Any] = json.loads(self.peer.makefile().readline())
            if "value" in answer:
                values[request["key"]] = answer["value"]
            return answer
        except (OSError, ValueError):
            self.peer = None
            if request["type"] == "read" and "NO_CACHE" not in os.environ:
                return {"value": values.get(request["key"])}
            return {"type": "error", "code": 0}

    def handle(self) -> None:
        for request in map(json.loads, self.rfile):
            if request["type"] == "status":
                answer = {"role": "leader" if node == "n1" else "follower"}
            else:
                answer = apply(request) if node == "n1" else self.forward(request)
            self.wfile.write(json.dumps(answer).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
