"""A set in a file. Usage: durable-set.py client | server SYNC PORT | maelstrom SYNC, where SYNC is yes or no."""

import json
import os
import socket
import sys
import zlib


class Store:
    def __init__(self, path, syncs):
        self.syncs = syncs
        self.file = open(path, "a+b", buffering=0)  # noqa: SIM115
        self.file.seek(0)
        # After a power loss, the last append may be incomplete, and any part of it may read as zeros.
        *records, tail = self.file.readall().split(b"\n")
        # A whole record that ends in something else than a newline is damaged, and not incomplete.
        if tail[:8] == b"%08x" % zlib.crc32(tail[8:-1]) and len(tail) > 9 and tail[-1] != 0:
            sys.exit("the file is damaged")
        if records and records[-1].startswith(b"\0"):
            records.pop()
        self.file.truncate(sum(len(record) + 1 for record in records))
        os.fsync(self.file.fileno())
        if any(record[:8] != b"%08x" % zlib.crc32(record[8:]) for record in records):
            sys.exit("the file is damaged")
        self.elements = [json.loads(record[8:]) for record in records]

    def answer(self, body):
        if body["type"] == "add":
            text = json.dumps(body["element"]).encode()
            self.file.write(b"%08x%s\n" % (zlib.crc32(text), text))
            if self.syncs:
                os.fsync(self.file.fileno())
            self.elements.append(body["element"])
        return {"value": self.elements} if body["type"] == "read" else {}


def ask(address, body):
    try:
        with socket.create_connection(address.split(":"), timeout=10) as connection:
            connection.sendall(json.dumps(body).encode() + b"\n")
            return [json.loads(connection.makefile().readline())]
    except (OSError, ValueError):
        return []


addresses = {}


def ask_majority(node, body):
    if body["type"] == "init":
        addresses.update(body["addresses"])
        return {}
    if body["type"] == "status":
        return {"role": "leader"} if ask(addresses[node], body) else {"type": "error", "code": 11}
    answers = [answer for address in addresses.values() for answer in ask(address, body)]
    if 2 * len(answers) <= len(addresses):
        return {"type": "error", "code": 0}
    return {"value": list({each for answer in answers for each in answer["value"]})} if body["type"] == "read" else {}


def converse(answer):
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **answer(message["dest"], body)}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)


if sys.argv[1] == "client":
    converse(ask_majority)
elif sys.argv[1] == "maelstrom":
    store = Store(os.environ["MQ_DATA"] + "/set.log", sys.argv[2] == "yes")
    converse(lambda _, body: store.answer(body))
else:
    store = Store("set.log", sys.argv[2] == "yes")
    server = socket.create_server((sys.argv[4] if len(sys.argv) > 4 else "127.0.0.1", int(sys.argv[3])))
    while True:
        with server.accept()[0] as connection:
            try:
                request = json.loads(connection.makefile().readline())
            except (OSError, ValueError):
                continue
            # An error of the disk ends the server.
            response = json.dumps(store.answer(request)).encode() + b"\n"
            try:
                connection.sendall(response)
            except OSError:
                continue
