"""Turns mqctl's requests (docs/testing/workloads.md) into calls of Redis' client library redis-py.

Each node is a Sentinel, which tells where the primary is, and a Redis server at the same IP address.
With --alone, the only node is a Redis server.
"""

import json
import sys

from redis import Redis
from redis.exceptions import RedisError
from redis.sentinel import MasterNotFoundError, Sentinel

COMPARE_AND_SET = """
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1
"""
addresses = {}
sentinels = {}
primaries = {}


class Refused(Exception):
    """The operation had no effect and never will."""


def connect(node):
    host, port = addresses[node].split(":")
    if node not in sentinels and "--alone" in sys.argv:
        sentinels[node], primaries[node] = None, Redis(host, int(port), decode_responses=True)
    if node not in sentinels:
        sentinels[node] = Sentinel([(host, int(port))], socket_timeout=2)
        # Stays connected until the server closes the connection, as applications do.
        primaries[node] = sentinels[node].master_for("mq", socket_timeout=None, decode_responses=True)
    return sentinels[node], primaries[node]


def require_connection(redis):
    """Connects ahead of a command. An error of the command itself does not tell whether it was sent."""
    try:
        redis.connection_pool.release(redis.connection_pool.get_connection("PING"))
    except RedisError as e:
        raise Refused(11, f"no connection: {e}") from e


def status(node, sentinel):
    host = addresses[node].split(":")[0]
    if host == sentinel.discover_master("mq")[0]:
        return {"role": "leader"}
    if host not in [replica[0] for replica in sentinel.discover_slaves("mq")]:
        raise Refused(11, "its Sentinel does not know its Redis yet")
    return {"role": "follower"}


def answer(node, body):
    if body["type"] == "init":
        addresses.update(body["addresses"])
        return {}
    sentinel, redis = connect(node)
    if body["type"] != "status":
        require_connection(redis)
    key = body.get("key")
    match body["type"]:
        case "status" if sentinel is None:
            redis.dbsize()  # Fails while the server loads its data.
            return {"role": "leader"}
        case "status":
            return status(node, sentinel)
        case "create-topic":
            if not redis.sadd("topics", key):
                raise Refused(22, "the topic exists")
        case "enqueue":
            redis.rpush(key, json.dumps(body["value"]))
        case "dequeue":
            return {"value": json.loads(redis.lpop(key) or "null")}
        case "add":
            redis.sadd(key, json.dumps(body["element"]))
        case "read" if key.endswith("g-set"):
            return {"value": [json.loads(each) for each in redis.smembers(key)]}
        case "read":
            return {"value": json.loads(redis.get(key) or "null")}
        case "write":
            redis.set(key, json.dumps(body["value"]))
        case "cas":
            if not redis.eval(COMPARE_AND_SET, 1, key, json.dumps(body["from"]), json.dumps(body["to"])):
                raise Refused(22, "another value")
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
    except MasterNotFoundError as e:
        reply = {"type": "error", "code": 11, "text": str(e)}
    except RedisError as e:
        reply = {"type": "error", "code": 0, "text": str(e)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
