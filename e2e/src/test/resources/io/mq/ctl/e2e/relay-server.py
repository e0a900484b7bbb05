"""A server for the calibration of verdicts: relay-server.py STYLE BUG PORT PRIMARY_PORT, or client [NODE].

n1 has no PRIMARY_PORT and holds all data. The others pass each request on to it, which is correct for every workload.
The style says how the process that does so hides where it came from. With the bug "alone", that process answers by
itself once n1 is slow. A port may have a host before it. A client with a NODE sends the workload of n1 there instead.
"""

import collections
import ctypes
import json
import os
import socket
import socketserver
import sys
import threading
import time


class Data:
    def __init__(self):
        self.values = {}
        self.added = collections.defaultdict(list)
        self.lock = threading.Lock()

    def apply(self, body):
        kind, key = body["type"], body.get("key", "")
        added = self.added[key]
        if kind == "read" and key.endswith("counter"):
            return {"value": sum(added)}
        if kind == "read" and key.endswith(("g-set", "broadcast")):
            return {"messages" if key.endswith("broadcast") else "value": list(added)}
        if kind == "read":
            return {"value": self.values[key]} if key in self.values else {"code": 20}
        if kind == "dequeue":
            return {"value": added.pop(0) if added else None}
        if kind == "generate":
            added.append(None)
            return {"id": len(added)}
        if kind == "echo":
            return {"echo": body["echo"]}
        if kind == "cas" and self.values.get(key) != body["from"]:
            return {"code": 22}
        if kind in ("acquire", "create-topic") and key in self.values:
            return {"code": 11}
        if kind == "release":
            self.values.pop(key, None)
        elif kind in ("write", "cas", "acquire", "create-topic"):
            self.values[key] = body.get("to", body.get("value"))
        else:
            added.append(next(body[name] for name in ("element", "delta", "message", "value") if name in body))
        return {}


def overwrite_environment():
    """Does what setproctitle does."""
    with open("/proc/self/stat") as stat:
        begin, end = map(int, stat.read().rsplit(")", 1)[1].split()[47:49])
    ctypes.memset(begin, ord(" "), end - begin)


def disguise():
    if style in ("renaming", "forking", "daemon", "other-user", "hidden"):
        overwrite_environment()
    if style in ("forking", "daemon", "hidden"):
        os.setsid()
        os.chdir("/")
    if style in ("forking", "hidden"):
        for descriptor in (1, 2):
            os.dup2(0, descriptor)
    if style in ("daemon", "hidden"):
        parent = os.getpid()
        if os.fork():
            os._exit(0)
        os.setsid()
        while os.getppid() == parent:
            time.sleep(0.001)
    if style == "other-user" and os.getuid() == 0:
        os.setuid(65534)


def address(text):
    host, _, port = text.rpartition(":")
    return host or "127.0.0.1", int(port)


def connect(port):
    connection = socket.socket()
    connection.connect(address(port))
    return connection, connection.makefile("rb")


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        self.primary = None
        self.is_alone = False
        if primary_port:
            disguise()
        for line in self.rfile:
            self.wfile.write(json.dumps(self.answer(json.loads(line), line)).encode() + b"\n")

    def answer(self, body, line):
        if body["type"] == "status":
            return {"role": "follower" if primary_port else "leader"}
        if primary_port and not self.is_alone:
            self.primary = self.primary or connect(primary_port[0])
            self.primary[0].settimeout(0.3 if bug == "alone" else None)
            self.primary[0].sendall(line)
            try:
                return json.loads(self.primary[1].readline())
            except TimeoutError:
                # The request may still reach n1, so any definite answer would be a second bug.
                self.is_alone = True
                return {"code": 0}
        if self.is_alone and body["type"] in ("write", "cas"):
            return {"code": 11}  # Leaves stale reads as the only bug of a register.
        if self.is_alone and body["type"] == "echo":
            return {"echo": "no primary"}
        with data.lock:
            return data.apply(body)


def client():
    addresses, connections = {}, {}
    for line in sys.stdin:
        message = json.loads(line)
        node, body = message["dest"], message["body"]
        reply = {}
        if body["type"] == "init":
            addresses = body["addresses"]
            print("client", body["node_id"], "is ready", file=sys.stderr, flush=True)
        else:
            asked = sys.argv[2] if len(sys.argv) > 2 and node == "n1" and body["type"] != "status" else node
            try:
                connections[asked] = connections.get(asked) or connect(addresses[asked])
                connections[asked][0].sendall(json.dumps(body).encode() + b"\n")
                reply = json.loads(connections[asked][1].readline())
            except (OSError, ValueError):
                connections.pop(asked, None)
                reply = {"code": 0}
        reply.update(type="error" if "code" in reply else body["type"] + "_ok", in_reply_to=body["msg_id"])
        print(json.dumps({"src": node, "dest": message["src"], "body": reply}), flush=True)


if sys.argv[1] == "client":
    client()
else:
    style, bug, port, *primary_port = sys.argv[1:]
    data = Data()
    time.sleep(3 if style == "slow-to-start" else 0)
    server = socketserver.ForkingTCPServer if primary_port else socketserver.ThreadingTCPServer
    server.allow_reuse_address = server.daemon_threads = True
    server.request_queue_size = server.max_children = 200
    server(address(port), Handler).serve_forever()
