"""A set of numbers over HTTP, which n1 keeps for all nodes. No node starts a second time."""

import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

if Path("started").exists():
    sys.exit("FATAL it has run before")
Path("started").touch()
os.fsync(os.open(".", os.O_RDONLY))
numbers: set[str] = set()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        numbers.add(self.path[1:])
        body = " ".join(numbers).encode()
        self.send_response(200 if self.headers["Host"] == "n1:7000" else 307)
        self.send_header("Location", f"http://n1:7000{self.path}")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


HTTPServer(("", 7000), Handler).serve_forever()
