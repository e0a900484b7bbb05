"""Turns mqctl's requests (docs/testing/workloads.md) into statements for MariaDB, through PyMySQL."""

import json
import sys
from typing import Any

import pymysql

connections: dict[str, Any] = {}


class Refused(Exception):
    """The operation had no effect and never will."""


def execute(node: str, statement: str, *values: object) -> list[Any]:
    """Runs a statement on the connection to a node, and returns the last column of its result."""
    if node not in connections or not connections[node].open:
        try:
            connections[node] = pymysql.connect(host=node, user="mq", database="mq", autocommit=True, connect_timeout=2)
        except pymysql.Error as e:
            raise Refused(11, f"no connection: {e}") from e
    with connections[node].cursor() as cursor:
        cursor.execute(statement, values)
        return [row[-1] for row in cursor]


def answer(node: str, body: dict[str, Any]) -> dict[str, Any]:
    kind = body["type"]
    if kind == "init":
        return {}
    if kind == "status":
        if execute(node, "SHOW STATUS LIKE 'wsrep_local_state_comment'") != ["Synced"]:
            raise Refused(11, "the node is not in sync with a majority")
        return {"role": "leader"}  # All nodes accept writes.
    if kind == "add" and "element" in body:
        execute(node, "INSERT INTO elements VALUES (%s, %s)", body["key"], body["element"])
        return {}
    if kind == "read" and body["key"].endswith("g-set"):
        return {"value": execute(node, "SELECT element FROM elements WHERE name = %s", body["key"])}
    raise Refused(10, "only sets are supported")


for message in map(json.loads, sys.stdin):
    request = message["body"]
    reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    try:
        reply.update(answer(message["dest"], request))
    except Refused as e:
        reply.update(type="error", code=e.args[0], text=e.args[1])
    except pymysql.Error as e:
        # A node that loses its majority reports errors for commits that the others may have applied.
        reply.update(type="error", code=0, text=str(e))
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
