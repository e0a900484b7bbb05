"""Turns mqctl's requests (docs/testing/workloads.md) into calls of RabbitMQ's client library pika.

A topic is a quorum queue. Each has its own leader, so every node reports that it is one.
"""

import json
import logging
import random
import sys

import pika
from pika.exceptions import AMQPConnectionError, AMQPError, ChannelClosedByBroker, UnroutableError

PRECONDITION_FAILED = 406
addresses = {}
channels = {}


class Refused(Exception):
    """The operation had no effect and never will."""


def connect(node):
    if node not in channels or not channels[node].is_open:
        host, port = addresses[node].split(":")
        options = pika.ConnectionParameters(host, int(port), socket_timeout=5, heartbeat=0)
        try:
            channels[node] = pika.BlockingConnection(options).channel()
        except AMQPConnectionError as e:
            raise Refused(11, f"no connection: {e!r}") from e
        channels[node].confirm_delivery()
    return channels[node]


def create(channel, queue):
    # Declaring a queue again succeeds, unless an argument differs. No run reaches this length.
    arguments = {"x-queue-type": "quorum", "x-max-length": random.randint(10**9, 2 * 10**9)}
    try:
        channel.queue_declare(queue, durable=True, arguments=arguments)
    except ChannelClosedByBroker as e:
        if e.reply_code == PRECONDITION_FAILED:
            raise Refused(22, "the queue exists") from e
        raise


def answer(node, body):
    if body["type"] == "init":
        addresses.update(body["addresses"])
        return {}
    channel = connect(node)
    key = body.get("key")
    match body["type"]:
        case "status":
            channel.exchange_declare("amq.direct", passive=True)
            return {"role": "leader"}
        case "create-topic":
            create(channel, key)
        case "enqueue":
            channel.basic_publish("", key, json.dumps(body["value"]).encode(), mandatory=True)
        case "dequeue":
            value = channel.basic_get(key, auto_ack=True)[2]
            return {"value": json.loads(value or "null")}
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
    except UnroutableError:
        reply = {"type": "error", "code": 20, "text": "no such queue"}
    except (AMQPError, OSError) as e:
        reply = {"type": "error", "code": 0, "text": repr(e)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
