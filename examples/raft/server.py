"""Runs a node of raft.py: server.py NAME n1,n2,n3. Clients and peers send it lines of JSON."""

import contextlib
import json
import socket
import socketserver
import sys
import threading
import time

from raft import Raft

PORT = 7000
HEARTBEAT_SECONDS = 0.1
PEER_TIMEOUT_SECONDS = 0.5

node = Raft(sys.argv[1], [name for name in sys.argv[2].split(",") if name != sys.argv[1]])


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        with contextlib.suppress(OSError, ValueError):  # The other side has given up.
            for request in map(json.loads, self.rfile):
                with node.lock:
                    if request["type"] == "status":
                        answer = node.status()
                    elif request["type"] in ("vote", "append"):
                        answer = node.on_request(request)
                    else:
                        answer = node.serve(request)
                self.wfile.write(json.dumps(answer).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128


def talk_to(peer: str) -> None:
    """Sends one request at a time, and connects again whenever a reply does not come."""
    answers = True
    while True:
        try:
            with socket.create_connection((peer, PORT), PEER_TIMEOUT_SECONDS) as link, link.makefile() as replies:
                while True:
                    with node.lock:
                        node.lock.wait_for(lambda: node.has_entries_for(peer), HEARTBEAT_SECONDS)
                        request = node.request_for(peer)
                    if request is not None:
                        link.sendall(json.dumps(request).encode() + b"\n")
                        reply = json.loads(replies.readline())
                        answers = True
                        with node.lock:
                            node.on_reply(peer, request, reply)
        except (OSError, ValueError):
            if answers:
                print(f"term {node.disk.term}: {peer} does not answer", flush=True)
            answers = False
            time.sleep(HEARTBEAT_SECONDS)


threading.Thread(target=Server(("", PORT), Handler).serve_forever, daemon=True).start()
for name in node.peers:
    threading.Thread(target=talk_to, args=(name,), daemon=True).start()
while True:
    time.sleep(HEARTBEAT_SECONDS / 5)
    with node.lock:
        node.tick()
