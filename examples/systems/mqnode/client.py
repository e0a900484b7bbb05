"""Turns mqctl's requests (docs/testing/workloads.md) into requests to the RRMQ API of mqnode."""

import http.client
import json
import sys
import urllib.parse
from typing import Any

MAX_REDIRECTS = 3
addresses: dict[str, str] = {}


class Refused(Exception):
    """The operation had no effect and never will."""


def call(node: str, method: str, path: str, body: Any = None) -> tuple[int, Any]:
    """Returns the status and the body of the leader's answer."""
    address = addresses[node]
    for _ in range(MAX_REDIRECTS):
        connection = http.client.HTTPConnection(address, timeout=10)
        try:
            connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
            response = connection.getresponse()
            if response.status != 307:
                return response.status, json.load(response)
            address = urllib.parse.urlsplit(response.headers["Location"]).netloc
        except ConnectionRefusedError as e:
            raise Refused(11, f"{address} is down") from e
        finally:
            connection.close()
    raise Refused(11, "the nodes do not agree on a leader")


def answer(node: str, body: dict[str, Any]) -> dict[str, Any]:
    kind, key = body["type"], body.get("key", "")
    if kind == "init":
        addresses.update(body["addresses"])
        return {}
    if kind == "status":
        state = call(node, "GET", "/status")[1]
        return {"role": state["role"].lower(), "term": state["term"]}
    if kind == "create-topic":
        status, result = call(node, "PUT", "/topic", {"topic": key})
    elif kind == "enqueue":
        status, result = call(node, "PUT", "/message", {"topic": key, "message": json.dumps(body["value"])})
    elif kind == "dequeue":
        status, result = call(node, "GET", "/message/" + urllib.parse.quote(key, safe=""))
        if status in (200, 404):
            return {"value": json.loads(result.get("message", "null"))}
    else:
        raise Refused(10, f"{kind} is not supported")
    if status in (404, 409):
        raise Refused(22, "the topic exists" if status == 409 else "the topic does not exist")
    if status != 201:
        raise OSError(f"the answer was {status}")
    return {}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    try:
        reply = {"type": request["type"] + "_ok", **answer(message["dest"], request)}
    except Refused as e:
        reply = {"type": "error", "code": e.args[0], "text": e.args[1]}
    except (OSError, ValueError, http.client.HTTPException) as e:
        reply = {"type": "error", "code": 0, "text": repr(e)}
    reply["in_reply_to"] = request["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
