"""A bank with two accounts, each in a file that is replaced with care.

A transfer replaces both files, and a crash between the two renames loses its money. With ONE_FILE=1, both
accounts are in one file, so that a transfer is one rename.
"""

import json
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

FILES = {"accounts": ["alice", "bob"]} if os.environ.get("ONE_FILE") else {"alice": ["alice"], "bob": ["bob"]}


def load() -> dict[str, int]:
    balances = {"alice": 100, "bob": 0}
    for name in filter(os.path.exists, FILES):
        with open(name) as file:
            balances.update(json.load(file))
    return balances


def save(balances: dict[str, int]) -> None:
    for name, owners in FILES.items():
        with open(name + ".tmp", "w") as file:
            json.dump({owner: balances[owner] for owner in owners}, file)
            file.flush()
            os.fsync(file.fileno())
    for name in FILES:
        os.rename(name + ".tmp", name)
    folder = os.open(".", os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


class Bank(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer(load())

    def do_POST(self) -> None:
        balances = load()
        save({"alice": balances["alice"] - 1, "bob": balances["bob"] + 1})
        self.answer(load())

    def answer(self, balances: dict[str, int]) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(balances).encode())


HTTPServer(("", int(sys.argv[1])), Bank).serve_forever()
