"""Turns mqctl's requests (docs/testing/workloads.md) into statements for PostgreSQL, through psycopg2.

With STALE_READS=1 in the environment, standbys answer reads. ISOLATION is the level of transactions, such as
repeatable-read; the default is serializable.
"""

import json
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import psycopg2

STALE_READS = "STALE_READS" in os.environ
WRITE = "INSERT INTO registers VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET value = excluded.value"
COMPARE_AND_SET = "UPDATE registers SET value = %s WHERE key = %s AND value = %s RETURNING key"
ISOLATION = os.environ.get("ISOLATION", "serializable").replace("-", " ")
STEPS = {
    "append": "INSERT INTO registers AS old VALUES (%s, jsonb_build_array(%s::jsonb))"
    " ON CONFLICT (key) DO UPDATE SET value = old.value || excluded.value",
    "w": WRITE,
}
addresses: dict[str, str] = {}
connections: dict[str, Any] = {}


class Refused(Exception):
    """The operation had no effect and never will."""


def execute(node: str, statement: str, *values: object) -> list[Any]:
    """Runs a statement on the connection to a node, and returns the first column of its result."""
    if node not in connections or connections[node].closed:
        host, port = addresses[node].split(":")
        try:
            connections[node] = psycopg2.connect(host=host, port=port, user="mq", dbname="postgres")
        except psycopg2.OperationalError as e:
            raise Refused(11, f"no connection: {e}") from e
        connections[node].autocommit = True
    with connections[node].cursor() as cursor:
        cursor.execute(statement, values)
        return [row[0] for row in cursor] if cursor.description else []


def is_standby(node: str) -> bool:
    return bool(execute(node, "SELECT pg_is_in_recovery()")[0])


def read(node: str, key: str) -> Any:
    if not STALE_READS and is_standby(node):
        raise Refused(11, "a standby may be behind")
    if key.endswith("g-set"):
        return execute(node, "SELECT element FROM elements WHERE key = %s", key)
    if key.endswith("bank"):
        with transaction(node):
            return execute(node, "SELECT balance FROM accounts WHERE bank = %s ORDER BY id", key)
    found = execute(node, "SELECT value FROM registers WHERE key = %s", key)
    if not found:
        raise Refused(20, "no such key")
    return found[0]


@contextmanager
def transaction(node: str) -> Iterator[None]:
    execute(node, f"BEGIN ISOLATION LEVEL {ISOLATION}")
    try:
        yield
        execute(node, "COMMIT")
    except Refused:
        execute(node, "ROLLBACK")
        raise
    except psycopg2.extensions.TransactionRollbackError as e:
        execute(node, "ROLLBACK")
        raise Refused(30, str(e).splitlines()[0]) from e
    except psycopg2.Error:
        connections[node].close()  # The next request must not continue this transaction.
        raise


def transact(node: str, table: str, steps: list[list[Any]]) -> list[list[Any]]:
    with transaction(node):
        for step in steps:
            key = f"{table} {step[1]}"
            if step[0] == "r":
                step[2] = next(iter(execute(node, "SELECT value FROM registers WHERE key = %s", key)), None)
            else:
                execute(node, STEPS[step[0]], key, json.dumps(step[2]))
    return steps


def open_accounts(node: str, bank: str, balances: list[int]) -> None:
    execute(node, "CREATE TABLE IF NOT EXISTS accounts (bank text, id int, balance int, PRIMARY KEY (bank, id))")
    with transaction(node):
        for account, balance in enumerate(balances):
            execute(node, "INSERT INTO accounts VALUES (%s, %s, %s) ON CONFLICT DO NOTHING", bank, account, balance)


def transfer(node: str, bank: str, source: int, target: int, amount: int) -> None:
    """Reads both balances and then writes them, as many applications do. Read committed is too weak for that."""
    with transaction(node):
        balances = {}
        for account, change in (source, -amount), (target, amount):
            found = execute(node, "SELECT balance FROM accounts WHERE bank = %s AND id = %s", bank, account)
            if not found or found[0] + change < 0:
                raise Refused(22, "not enough money")
            balances[account] = found[0] + change
        for account, balance in sorted(balances.items()):
            execute(node, "UPDATE accounts SET balance = %s WHERE bank = %s AND id = %s", balance, bank, account)


def answer(node: str, body: dict[str, Any]) -> dict[str, Any]:
    kind, key = body["type"], body.get("key", "")
    if kind == "init":
        addresses.update(body["addresses"])
    elif kind == "status":
        return {"role": "standby" if is_standby(node) else "leader"}
    elif kind == "read":
        return {"value": read(node, key)}
    elif kind == "write":
        execute(node, WRITE, key, json.dumps(body["value"]))
    elif kind == "cas":
        if not execute(node, COMPARE_AND_SET, json.dumps(body["to"]), key, json.dumps(body["from"])):
            raise Refused(22, "another value")
    elif kind == "txn":
        return {"txn": transact(node, key, body["txn"])}
    elif kind == "open":
        open_accounts(node, key, body["balances"])
    elif kind == "transfer":
        transfer(node, key, body["from"], body["to"], body["amount"])
    elif kind == "add" and "element" in body:
        execute(node, "INSERT INTO elements VALUES (%s, %s)", key, json.dumps(body["element"]))
    else:
        raise Refused(10, f"{kind} is not supported")
    return {}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    try:
        reply = {"type": body["type"] + "_ok", **answer(message["dest"], body)}
    except Refused as e:
        reply = {"type": "error", "code": e.args[0], "text": e.args[1]}
    except psycopg2.errors.ReadOnlySqlTransaction:
        reply = {"type": "error", "code": 11, "text": "a standby does not write"}
    except psycopg2.Error as e:
        reply = {"type": "error", "code": 0, "text": str(e)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
