"""Turns mqctl's requests (docs/testing/workloads.md) into calls of etcd's JSON API.

With STALE_READS=1 in the environment, nodes answer reads from their own state.
"""

import base64
import json
import os
import sys
import urllib.error
import urllib.request

STALE_READS = "STALE_READS" in os.environ
LEASE_SECONDS = 2  # The least that etcd grants. Locks are held for milliseconds, so nothing renews it.
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))  # Ignores http_proxy.
addresses = {}
locks = {}


class Refused(Exception):
    """The operation had no effect and never will."""


def call(node, path, body, timeout=10):
    request = urllib.request.Request(
        f"http://{addresses[node]}/v3/{path}", json.dumps(body).encode()
    )
    with DIRECT.open(request, timeout=timeout) as answer:
        return json.load(answer)


def encode(value):
    return base64.b64encode(str(value).encode()).decode()


def encode_json(value):
    return encode(json.dumps(value))


def decode_json(value):
    return json.loads(base64.b64decode(value))


def acquire(node, key):
    lease = call(node, "lease/grant", {"TTL": LEASE_SECONDS})["ID"]
    try:
        lock = call(node, "lock/lock", {"name": encode(key), "lease": lease}, timeout=1)
    except TimeoutError:
        call(node, "lease/revoke", {"ID": lease})
        raise Refused(11, "another client holds it") from None
    locks[key] = lock["key"]


def status(node):
    first = call(node, "maintenance/status", {})
    applied = int(first.get("raftAppliedIndex", 0))
    raft = {"commit": int(first.get("raftIndex", 0))}
    # etcd reads its fields one after the other. The revision belongs to `applied` only if that entry
    # was applied before the revision was read, and no later one was committed afterwards.
    if applied == raft["commit"]:
        second = call(node, "maintenance/status", {})
        if int(second.get("raftIndex", 0)) == applied:
            raft["hash"] = second["header"]["revision"]
    # Without raftTerm: etcd does not read it together with the leader.
    leads = first.get("leader") == first["header"]["member_id"]
    return {"role": "leader" if leads else "follower", "applied": applied, "raft": raft}


def answer(node, body):
    key = body.get("key")
    match body["type"]:
        case "init":
            addresses.update(body["addresses"])
        case "status":
            return status(node)
        case "read" if key.endswith("g-set"):
            found = call(node, "kv/range", {"key": encode(key + "/"), "range_end": encode(key + "0")})
            return {"value": [decode_json(each["value"]) for each in found.get("kvs", [])]}
        case "read":
            found = call(node, "kv/range", {"key": encode(key), "serializable": STALE_READS})
            if "kvs" not in found:
                raise Refused(20, "no such key")
            return {"value": decode_json(found["kvs"][0]["value"])}
        case "write":
            call(node, "kv/put", {"key": encode(key), "value": encode_json(body["value"])})
        case "add":
            element = body["element"]
            call(node, "kv/put", {"key": encode(f"{key}/{element}"), "value": encode_json(element)})
        case "cas":
            expected = {"key": encode(key), "target": "VALUE", "value": encode_json(body["from"])}
            put = {"request_put": {"key": encode(key), "value": encode_json(body["to"])}}
            if not call(node, "kv/txn", {"compare": [expected], "success": [put]}).get("succeeded"):
                raise Refused(22, "another value")
        case "acquire":
            acquire(node, key)
        case "release":
            call(node, "lock/unlock", {"key": locks.pop(key)})
        case other:
            raise Refused(10, f"{other} is not supported")
    return {}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    try:
        reply = {"type": body["type"] + "_ok", **answer(message["dest"], body)}
    except Refused as e:
        reply = {"type": "error", "code": e.args[0], "text": e.args[1]}
    except urllib.error.URLError as e:
        refused = isinstance(e.reason, ConnectionRefusedError)
        reply = {"type": "error", "code": 11 if refused else 0, "text": str(e)}
    except OSError as e:
        reply = {"type": "error", "code": 0, "text": str(e)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
