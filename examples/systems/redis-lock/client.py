"""Turns mqctl's requests (docs/testing/workloads.md) into calls of the Lock of redis-py."""

import json
import os
import sys
from typing import Any

from redis import Redis
from redis.exceptions import LockError, RedisError
from redis.lock import Lock

# A client holds a lock for at most 20 ms. The expiry is so much longer that no slow machine makes a lock end early.
EXPIRY_SECONDS = float(os.environ.get("EXPIRY_SECONDS", "30"))
servers: dict[str, Redis] = {}
held: dict[str, Lock] = {}


def answer(node: str, body: dict[str, Any]) -> dict[str, Any]:
    kind = body["type"]
    if kind == "init":
        for name, address in body["addresses"].items():
            host, port = address.split(":")
            servers[name] = Redis(host, int(port))
    elif kind == "status":
        servers[node].ping()
        return {"role": "leader"}
    elif kind == "acquire":
        pool = servers[node].connection_pool
        try:
            pool.release(pool.get_connection("PING"))
        except RedisError as e:
            return {"type": "error", "code": 11, "text": f"no connection: {e}"}  # Nothing was sent.
        lock = servers[node].lock(body["key"], timeout=EXPIRY_SECONDS)
        if not lock.acquire(blocking=False):
            return {"type": "error", "code": 11, "text": "another client holds the lock"}
        held[body["key"]] = lock
    elif kind == "release":
        held.pop(body["key"]).release()
    else:
        return {"type": "error", "code": 10, "text": f"{kind} is not supported"}
    return {}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    try:
        reply = {"type": request["type"] + "_ok", **answer(message["dest"], request)}
    except LockError as e:
        reply = {"type": "error", "code": 22, "text": str(e)}
    except RedisError as e:
        reply = {"type": "error", "code": 0, "text": str(e)}
    reply["in_reply_to"] = request["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
