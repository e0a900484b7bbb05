"""Turns mqctl's requests (docs/testing/workloads.md) into calls of ZooKeeper's client library kazoo."""

import json
import logging
import socket
import sys
import time

from kazoo import exceptions
from kazoo.client import KazooClient
from kazoo.handlers.threading import KazooTimeoutError

TIMEOUT = 4
RECONNECT = {"max_tries": -1, "delay": 0.05, "backoff": 1, "max_delay": 0.1}
addresses = {}
sessions = {}


class Refused(Exception):
    """The operation had no effect and never will."""


def session(node):
    if node not in sessions:
        sessions[node] = KazooClient(addresses[node], TIMEOUT, connection_retry=RECONNECT)
        sessions[node].start_async()
    deadline = time.monotonic() + 1
    while not sessions[node].connected and time.monotonic() < deadline:
        time.sleep(0.02)
    if not sessions[node].connected:
        raise Refused(11, f"{node} does not accept a session")
    return sessions[node]


def status(node):
    host, port = addresses[node].rsplit(":", 1)
    with socket.create_connection((host, int(port)), timeout=1) as connection:
        connection.sendall(b"srvr")
        text = connection.makefile().read()
    if "Mode: " not in text:
        raise Refused(11, text.strip() or "no answer")
    return {"role": text.split("Mode: ")[1].split()[0]}


def catch_up(zk):
    """Reads are local. Only a write before them makes them linearizable: sync needs no quorum."""
    zk.set_async("/", b"").get(timeout=TIMEOUT)


def latest(zk, path):
    catch_up(zk)
    return zk.get_async(path).get(timeout=TIMEOUT)


def answer(node, body):
    if body["type"] == "init":
        addresses.update(body["addresses"])
        return {}
    if body["type"] == "status":
        return status(node)
    zk = session(node)
    path = "/" + body["key"]
    match body["type"]:
        case "add":
            element = f"{path}/{body['element']}"
            zk.create_async(element, makepath=True).get(timeout=TIMEOUT)
        case "read" if path.endswith("g-set"):
            catch_up(zk)
            return {"value": [int(name) for name in zk.get_children_async(path).get(timeout=TIMEOUT)]}
        case "read":
            return {"value": json.loads(latest(zk, path)[0])}
        case "write":
            value = json.dumps(body["value"]).encode()
            try:
                zk.set_async(path, value).get(timeout=TIMEOUT)
            except exceptions.NoNodeError:
                zk.create_async(path, value).get(timeout=TIMEOUT)
        case "cas":
            value, stat = latest(zk, path)
            if json.loads(value) != body["from"]:
                raise Refused(22, "another value")
            zk.set_async(path, json.dumps(body["to"]).encode(), stat.version).get(timeout=TIMEOUT)
        case other:
            raise Refused(10, f"{other} is not supported")
    return {}


logging.disable()
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    try:
        reply = {"type": body["type"] + "_ok", **answer(message["dest"], body)}
    except Refused as e:
        reply = {"type": "error", "code": e.args[0], "text": e.args[1]}
    except exceptions.NoNodeError:
        reply = {"type": "error", "code": 20, "text": "no such key"}
    except (exceptions.NodeExistsError, exceptions.BadVersionError):
        reply = {"type": "error", "code": 22, "text": "changed by another client"}
    except (exceptions.KazooException, KazooTimeoutError, OSError) as e:
        reply = {"type": "error", "code": 0, "text": repr(e)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
