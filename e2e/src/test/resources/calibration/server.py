"""A server with queues: server.py NODE IP PORT INTERNAL_PORT N1_ADDRESS TRAIT...

Only n1 keeps the queues, and the others pass their requests on. That is correct unless a trait says otherwise.
"""

import json
import socket
import socketserver
import sys
import threading
import time

import styles

NODE, IP, PORT, INTERNAL_PORT, N1_ADDRESS = sys.argv[1:6]
TRAITS = set(sys.argv[6:])
mutex = threading.Lock()
queues = {}
local = threading.local()


def execute(body):
    with mutex:
        if body["type"] == "create-topic":
            if body["key"] in queues:
                return {"type": "error", "code": 21}
            queues[body["key"]] = []
            return {}
        queue = queues.setdefault(body["key"], [])
        if body["type"] == "enqueue":
            is_dropped = "drops" in TRAITS and body["value"].endswith(("1", "2", "3"))
            queue.extend([body["value"]] * (2 if "doubles" in TRAITS else 0 if is_dropped else 1))
            return {}
        return {"value": queue.pop(0) if queue else None}


def answer(body):
    if body["type"] == "status":
        return {"role": "leader" if NODE == "n1" else "follower"}
    if "lazy" in TRAITS:
        time.sleep(0.05)
    if NODE == "n1":
        return execute(body)
    try:
        if getattr(local, "n1", None) is None:
            # Shorter than the clients' timeout, or they would never see what takes-over answers.
            local.n1 = socket.create_connection(N1_ADDRESS.split(":"), timeout=1)
        local.n1.sendall(json.dumps(body).encode() + b"\n")
        return json.loads(local.n1.makefile().readline())
    except (OSError, ValueError):
        local.n1 = None  # A late answer must not be taken for that of the next request.
        # This mistake shows only if a partition really separates the nodes.
        return execute(body) if "takes-over" in TRAITS else {"type": "error", "code": 0}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(json.dumps(answer(json.loads(line))).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 64


styles.adopt(TRAITS)
threading.Thread(target=Server((IP, int(INTERNAL_PORT)), Handler).serve_forever, daemon=True).start()
Server((IP, int(PORT)), Handler).serve_forever()
