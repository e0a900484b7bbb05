"""Turns mqctl's requests (docs/testing/workloads.md) into requests to JetStream, the storage of NATS.

A register is the last message of a subject, and each element of a set has a subject of its own.
"""

import base64
import itertools
import json
import socket
import sys
import uuid

STREAM = {"name": "mq", "subjects": ["mq.>"], "num_replicas": 3, "max_msgs_per_subject": 1}
OPTIONS = '{"verbose": false, "headers": true, "no_responders": true}'
DEFINITE_ERRORS = {10037: 20, 10071: 22}  # No message found, wrong last sequence.
EXPECTED = "Nats-Expected-Last-Subject-Sequence"
addresses = {}
connections = {}


class Refused(Exception):
    """The operation had no effect and never will."""


class Unknown(Exception):
    """The operation may have had an effect."""


class Connection:
    def __init__(self, address):
        self.socket = socket.create_connection(address.split(":"), timeout=5)
        self.send = lambda text: self.socket.sendall(text.encode())
        self.lines = self.socket.makefile("rb")
        self.inboxes = f"answers.{uuid.uuid4().hex}"
        self.numbers = itertools.count()
        self.send(f"CONNECT {OPTIONS}\r\nSUB {self.inboxes}.* 1\r\n")

    def request(self, subject, body, headers):
        # Each request has its own inbox: answers may come late, and from several nodes.
        inbox = f"{self.inboxes}.{next(self.numbers)}"
        headers = f"NATS/1.0\r\n{headers}\r\n"
        self.send(f"HPUB {subject} {inbox} {len(headers)} {len(headers + body)}\r\n")
        self.send(f"{headers}{body}\r\n")
        while line := self.lines.readline().decode():
            match line.split():
                case ["PING"]:
                    self.send("PONG\r\n")
                case ["MSG" | "HMSG" as kind, to, *_, size]:
                    content = self.lines.read(int(size) + 2)
                    if to != inbox:
                        continue
                    if kind == "MSG":
                        return json.loads(content)
                    if content.startswith(b"NATS/1.0 503"):
                        raise Refused(11, "no responders: the request was delivered to no server")
                    raise Unknown(content.decode().strip())
        raise OSError("the connection was closed")


def ask(node, subject, body="", headers=""):
    try:
        if node not in connections:
            connections[node] = Connection(addresses[node])
        answer = connections[node].request(subject, body, headers)
    except OSError:
        connections.pop(node, None)
        raise
    if "error" in answer:
        error = answer["error"]
        if error.get("err_code") in DEFINITE_ERRORS:
            raise Refused(DEFINITE_ERRORS[error["err_code"]], error["description"])
        raise Unknown(error["description"])
    return answer


def answer(node, body):
    subject = f"mq.{body.get('key')}"
    match body["type"]:
        case "init":
            addresses.update(body["addresses"])
        case "status":
            stream = ask(node, "$JS.API.STREAM.CREATE.mq", json.dumps(STREAM))
            return {"role": "leader" if stream["cluster"].get("leader") == node else "follower"}
        case "add":
            ask(node, f"{subject}.{body['element']}")
        case "read" if subject.endswith("g-set"):
            elements = json.dumps({"subjects_filter": f"{subject}.>"})
            stream = ask(node, "$JS.API.STREAM.INFO.mq", elements)
            if not stream["cluster"].get("leader"):
                raise Refused(11, "the stream has no leader, so a follower has answered")
            names = stream["state"].get("subjects") or []
            return {"value": [int(name.split(".")[-1]) for name in names]}
        case "read" | "cas" as kind:
            query = json.dumps({"last_by_subj": subject})
            last = ask(node, "$JS.API.STREAM.MSG.GET.mq", query)["message"]
            value = json.loads(base64.b64decode(last["data"]))
            if kind == "read":
                return {"value": value}
            if value != body["from"]:
                raise Refused(22, "another value")
            ask(node, subject, json.dumps(body["to"]), f"{EXPECTED}: {last['seq']}\r\n")
        case "write":
            ask(node, subject, json.dumps(body["value"]))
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
    except (Unknown, OSError) as e:
        code = 11 if isinstance(e, ConnectionRefusedError) else 0
        reply = {"type": "error", "code": code, "text": repr(e)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
