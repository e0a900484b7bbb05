"""Turns mqctl's requests (docs/testing/workloads.md) into calls of redis-py's client for Redis Cluster."""

import json
import logging
import sys
from functools import cache
from typing import Any

from redis import Redis, RedisCluster
from redis.exceptions import RedisClusterException, RedisError


@cache
def server(node: str) -> Any:
    return Redis(node, socket_timeout=2)


@cache
def cluster(node: str) -> Any:
    """Learns from one node which primary has each key, and then talks to the primaries."""
    return RedisCluster(host=node, socket_timeout=2, cluster_error_retry_attempts=1)


def status(node: str) -> dict[str, Any]:
    replication = server(node).info("replication")
    if server(node).execute_command("CLUSTER INFO")["cluster_state"] != "ok":
        return {"type": "error", "code": 11, "text": "the cluster is down"}
    if replication["role"] == "master":
        return {"role": "leader"}
    if replication["master_link_status"] != "up":
        return {"type": "error", "code": 11, "text": "the replica has no copy of its primary"}
    return {"role": "replica"}


def answer(node: str, body: dict[str, Any]) -> dict[str, Any]:
    kind = body["type"]
    if kind == "init":
        return {}
    if kind == "status":
        return status(node)
    if kind == "add" and "element" in body:
        cluster(node).sadd(body["key"], body["element"])
        return {}
    if kind == "read" and body["key"].endswith("g-set"):
        return {"value": [int(each) for each in cluster(node).smembers(body["key"])]}
    return {"type": "error", "code": 10, "text": "only sets are supported"}


logging.disable()
for message in map(json.loads, sys.stdin):
    request = message["body"]
    reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    try:
        reply.update(answer(message["dest"], request))
    except (RedisError, RedisClusterException) as e:
        # The library repeats commands, so not even a refusal shows that there was no effect.
        reply.update(type="error", code=0, text=repr(e))
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
