"""Clients of a queue with boto3. Prints what they do, as SqsClients.read expects.

Arguments: endpoint, queue, queue of dead letters. Sends until the end of stdin, and consumes until killed.
"""

import sys
import threading

import boto3
from botocore.exceptions import BotoCoreError, ClientError

endpoint, queue, dead = sys.argv[1:]
sending = True


def say(event, text):
    sys.stdout.write(f"{event} {text}\n")
    sys.stdout.flush()


def connect():
    return boto3.session.Session().client(
        "sqs", endpoint_url=endpoint, region_name="us-east-1", aws_access_key_id="any", aws_secret_access_key="any"
    )


def send(name):
    sqs = connect()
    number = 0
    while sending:
        number += 3
        bodies = [f"{name} {number + i}" for i in range(3)]
        try:
            sqs.send_message(QueueUrl=queue, MessageBody=bodies[0])
            say("sent", bodies[0])
            entries = [{"Id": str(i), "MessageBody": bodies[i]} for i in (1, 2)]
            for entry in sqs.send_message_batch(QueueUrl=queue, Entries=entries)["Successful"]:
                say("sent", bodies[int(entry["Id"])])
        except (BotoCoreError, ClientError) as e:
            say("failed", e)


def consume():
    sqs = connect()
    while True:
        try:
            received = sqs.receive_message(QueueUrl=queue, MaxNumberOfMessages=10, WaitTimeSeconds=5)
            process(sqs, received.get("Messages", []))
        except (BotoCoreError, ClientError) as e:
            say("failed", e)


def process(sqs, messages):
    """Returns every 50th message to the queue, until it is a dead letter. Extends every tenth."""
    done = []
    for message in messages:
        handle = message["ReceiptHandle"]
        number = int(message["Body"].split(" ")[1])
        if number % 50 == 0:
            try:
                sqs.change_message_visibility(QueueUrl=queue, ReceiptHandle=handle, VisibilityTimeout=0)
            except ClientError as e:
                # An earlier attempt may have returned the message, but its response was lost.
                if "MessageNotInflight" not in str(e):
                    raise
            continue
        if number % 10 == 1:
            sqs.change_message_visibility(QueueUrl=queue, ReceiptHandle=handle, VisibilityTimeout=60)
        say("processed", message["Body"])
        if number % 2 == 0:
            sqs.delete_message(QueueUrl=queue, ReceiptHandle=handle)
        else:
            done.append({"Id": str(len(done)), "ReceiptHandle": handle})
    if done:
        sqs.delete_message_batch(QueueUrl=queue, Entries=done)


def bury():
    sqs = connect()
    while True:
        try:
            for message in sqs.receive_message(QueueUrl=dead, WaitTimeSeconds=5).get("Messages", []):
                say("buried", message["Body"])
                sqs.delete_message(QueueUrl=dead, ReceiptHandle=message["ReceiptHandle"])
        except (BotoCoreError, ClientError) as e:
            say("failed", e)


senders = [threading.Thread(target=send, args=(f"python{i}",)) for i in (1, 2)]
for thread in senders + [threading.Thread(target=each, daemon=True) for each in (consume, consume, bury)]:
    thread.start()
sys.stdin.read()
sending = False
for thread in senders:
    thread.join()
say("stopped", "sending")
threading.Event().wait()
