"""Turns mqctl's requests (docs/testing/workloads.md) into calls of boto3, the AWS SDK for Python, as it comes.

A dequeue receives a message and deletes it. A topic is a FIFO queue with one group, so that no message
overtakes another. `mqctl chaos run --workload sqs` runs this program, too.
"""

import argparse
import json
import random
import sys
import time

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

VISIBILITY_SECONDS = 3
clients = {}
addresses = {}

parser = argparse.ArgumentParser()
parser.add_argument("--tls", action="store_true")
for name in ("--ca", "--cert", "--key"):
    parser.add_argument(name)
options = parser.parse_args()
scheme = "https" if options.tls else "http"


class Refused(Exception):
    """The operation had no effect and never will."""


class Unknown(Exception):
    """The operation may have had an effect."""


def connect(address):
    return boto3.client(
        "sqs",
        endpoint_url=f"{scheme}://{address}",
        verify=options.ca,
        region_name="us-east-1",
        aws_access_key_id="any",
        aws_secret_access_key="any",
        config=Config(
            proxies={},  # Ignores http_proxy.
            client_cert=(options.cert, options.key) if options.cert else None,
        ),
    )


def url(node, key):
    return f"{scheme}://{addresses[node]}/000000000000/{key}.fifo"


def create(sqs, key):
    attributes = {
        "FifoQueue": "true",
        "VisibilityTimeout": str(VISIBILITY_SECONDS),
        # Creating a queue again succeeds, unless an attribute differs.
        "MessageRetentionPeriod": str(random.randint(86_400, 1_209_600)),
    }
    sqs.create_queue(QueueName=f"{key}.fifo", Attributes=attributes)


def dequeue(sqs, queue):
    started = time.monotonic()
    try:
        messages = sqs.receive_message(QueueUrl=queue).get("Messages", [])
    except (BotoCoreError, ClientError) as e:
        raise Refused(f"nothing was received: {e}") from e
    if not messages:
        # Not "empty": another client may have received a message that it will not delete.
        raise Refused("no message is available")
    try:
        sqs.delete_message(QueueUrl=queue, ReceiptHandle=messages[0]["ReceiptHandle"])
    except ClientError as e:
        # If the SDK has retried, an earlier attempt may have deleted the message.
        was_retried = e.response["ResponseMetadata"].get("RetryAttempts", 0) > 0
        if e.response["Error"]["Code"] == "InvalidParameterValue" and not was_retried:
            raise Refused("the message has become visible again") from e
        raise
    if time.monotonic() - started > VISIBILITY_SECONDS:
        # A delete also succeeds if another client has received and deleted the message by now.
        raise Unknown("deleted too late to tell who got the message")
    return {"value": messages[0]["Body"]}


def answer(node, body):
    key = body.get("key")
    match body["type"]:
        case "init":
            addresses.update(body["addresses"])
            clients.update({name: connect(address) for name, address in addresses.items()})
        case "status":
            clients[node].list_queues()
            return {"role": "leader"}
        case "create-topic":
            create(clients[node], key)
        case "enqueue":
            clients[node].send_message(
                QueueUrl=url(node, key),
                MessageBody=str(body["value"]),
                MessageGroupId="all",
                MessageDeduplicationId=str(body["value"]),
            )
        case "dequeue":
            return dequeue(clients[node], url(node, key))
        case other:
            raise Refused(f"{other} is not supported")
    return {}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    try:
        reply = {"type": body["type"] + "_ok", **answer(message["dest"], body)}
    except Refused as e:
        reply = {"type": "error", "code": 11, "text": str(e)}
    except (Unknown, BotoCoreError, ClientError) as e:
        reply = {"type": "error", "code": 0, "text": str(e)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
