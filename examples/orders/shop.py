"""A small shop with a bug: an order is charged twice if a reply of the payment service is lost.

The program has both halves of the shop. Run it twice, once for the orders and once for the payments:

    PUT  /orders/ID   {"amount": 25}                 takes an order and has it paid; may be repeated
    POST /charges     {"order": ID, "amount": 25}    charges the customer
    GET  /charges                                    says how often each order was charged
    GET  /charges/ID                                 lists the amounts that were charged for an order
    GET  /health

With IDEMPOTENT=1 in its environment, the order service sends an idempotency key, which fixes the bug.
"""

from __future__ import annotations

import argparse
import json
import os
import queue
import sqlite3
import threading
import time
from collections import Counter
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

IDEMPOTENT = os.environ.get("IDEMPOTENT") == "1"
TIMEOUT_SECONDS = float(os.environ.get("PAYMENT_TIMEOUT", "0.5"))
ATTEMPTS = 20
BANK_SECONDS = 0.02  # Stands in for the call to a bank.


class Database:
    """Commits each statement before it returns."""

    def __init__(self, path: str) -> None:
        self.lock = threading.Lock()
        self.connection = sqlite3.connect(path, check_same_thread=False, isolation_level=None)
        self.run("PRAGMA journal_mode = WAL")
        self.run("PRAGMA synchronous = FULL")
        self.run("CREATE TABLE IF NOT EXISTS paid_orders (id TEXT PRIMARY KEY)")
        self.run("CREATE TABLE IF NOT EXISTS charges (order_id TEXT, amount INTEGER, idempotency_key TEXT UNIQUE)")

    def run(self, statement: str, *values: object) -> list[Any]:
        """Returns the first column of the result."""
        with self.lock:
            return [row[0] for row in self.connection.execute(statement, values)]


class PaymentClient:
    """Calls the payment service, and keeps its connections open for later calls."""

    def __init__(self, address: str) -> None:
        self.address = address
        self.idle: queue.SimpleQueue[HTTPConnection] = queue.SimpleQueue()

    def charge(self, order: str, amount: int) -> bool:
        # The bug: a call that timed out may have been carried out. Without a key, its retry is a second charge.
        headers = {"Idempotency-Key": order} if IDEMPOTENT else {}
        for _ in range(ATTEMPTS):
            if self.post("/charges", {"order": order, "amount": amount}, headers):
                return True
            time.sleep(0.1)
        return False

    def post(self, path: str, body: object, headers: dict[str, str]) -> bool:
        try:
            connection = self.idle.get_nowait()
        except queue.Empty:
            connection = HTTPConnection(self.address, timeout=TIMEOUT_SECONDS)
        try:
            connection.request("POST", path, json.dumps(body).encode(), headers)
            response = connection.getresponse()
            response.read()
        except (OSError, HTTPException) as error:
            print(f"POST {path} {body} failed: {error!r}", flush=True)
            connection.close()
            return False
        self.idle.put(connection)
        return response.status == 200


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    database: Database
    payments: PaymentClient

    def route(self) -> tuple[int, object]:
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        resource, _, order = self.path[1:].partition("/")
        if (self.command, resource) == ("PUT", "orders"):
            return self.take_order(order, int(body["amount"]))
        if (self.command, resource) == ("POST", "charges"):
            time.sleep(BANK_SECONDS)
            charge = (str(body["order"]), int(body["amount"]), self.headers.get("Idempotency-Key"))
            self.database.run("INSERT OR IGNORE INTO charges VALUES (?, ?, ?)", *charge)
            return 200, {"status": "charged"}
        if (self.command, self.path) == ("GET", "/charges"):
            return 200, Counter(self.database.run("SELECT order_id FROM charges"))
        if (self.command, resource) == ("GET", "charges"):
            return 200, self.database.run("SELECT amount FROM charges WHERE order_id = ?", order)
        if (self.command, resource) == ("GET", "health"):
            return 200, {"status": "up"}
        return 404, {"error": "no such route"}

    def take_order(self, order: str, amount: int) -> tuple[int, object]:
        if not self.database.run("SELECT id FROM paid_orders WHERE id = ?", order):
            if not self.payments.charge(order, amount):
                return 503, {"error": "the payment service does not answer"}
            self.database.run("INSERT OR IGNORE INTO paid_orders VALUES (?)", order)
        return 200, {"status": "paid"}

    def answer(self) -> None:
        try:
            status, body = self.route()
        except (KeyError, TypeError, ValueError) as error:
            status, body = 400, {"error": f"invalid request: {error!r}"}
        content = json.dumps(body).encode()
        try:
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)
        except ConnectionError:
            self.close_connection = True  # The caller has given up.

    do_GET = do_POST = do_PUT = answer


def main() -> None:
    parser = argparse.ArgumentParser(description="Serve the orders or the payments of a shop.")
    parser.add_argument("--listen", default="127.0.0.1:8001", metavar="HOST:PORT")
    parser.add_argument("--payments", default="127.0.0.1:8002", metavar="HOST:PORT")
    parser.add_argument("--database", default="shop.db", metavar="FILE")
    arguments = parser.parse_args()
    Handler.database = Database(arguments.database)
    Handler.payments = PaymentClient(arguments.payments)
    host, _, port = arguments.listen.rpartition(":")
    ThreadingHTTPServer((host, int(port)), Handler).serve_forever()


if __name__ == "__main__":
    main()
