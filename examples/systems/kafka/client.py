"""Turns mqctl's requests (docs/testing/workloads.md) into requests to Kafka.

It uses the protocol classes of kafka-python, whose producer and consumer would retry, and hide which request had which
outcome. ACKS in the environment is 1 or all.
"""

import json
import os
import socket
import sys
from typing import Any

from kafka.protocol.commit import GroupCoordinatorRequest, OffsetCommitRequest, OffsetFetchRequest
from kafka.protocol.fetch import FetchRequest
from kafka.protocol.metadata import MetadataRequest
from kafka.protocol.parser import KafkaProtocol
from kafka.protocol.produce import ProduceRequest
from kafka.record.memory_records import MemoryRecords, MemoryRecordsBuilder

Address = tuple[str, int]

ACKS = int(os.environ.get("ACKS", "all").replace("all", "-1"))
PARTITIONS = 3  # num.partitions in cluster.yaml
TIMEOUT_MILLIS = 1500
MAX_BYTES = 1 << 16
OFFSET_OUT_OF_RANGE = 1
addresses: dict[str, Address] = {}
connections: dict[Address, tuple[socket.socket, Any]] = {}


class Refused(Exception):
    """The operation had no effect and never will."""


def ask(address: Address, request: Any) -> Any:
    if address not in connections:
        try:
            connections[address] = socket.create_connection(address, 2 * TIMEOUT_MILLIS / 1000), KafkaProtocol()
        except OSError as e:
            raise Refused(f"no connection: {e}") from e
    # After a failure the connection is not put back, so no late answer is taken for the next.
    connection, protocol = connections.pop(address)
    protocol.send_request(request)
    connection.sendall(protocol.send_bytes())
    while data := connection.recv(MAX_BYTES):
        for _, response in protocol.receive_bytes(data):
            connections[address] = connection, protocol
            return response
    raise ConnectionError("the broker closed the connection")


def require(error: int) -> None:
    if error:
        raise OSError(f"Kafka's error {error}")


def locate(log: str) -> tuple[str, int]:
    """Returns the topic and partition of a log, whose name is a number after an optional prefix."""
    prefix, _, number = log.rpartition("-")
    return f"logs{prefix}-{int(number) // PARTITIONS}", int(number) % PARTITIONS


def leader(node: str, topic: str, partition: int) -> Address:
    """Asks the client's own node, which creates the topic if it is new."""
    metadata = ask(addresses[node], MetadataRequest[1]([topic]))
    leaders = [each[2] for each in metadata.topics[0][3] if each[1] == partition]
    for number, host, port, _ in metadata.brokers:
        if number in leaders:
            return host, port
    raise Refused("the partition has no leader")


def coordinator(node: str, group: str) -> Address:
    found = ask(addresses[node], GroupCoordinatorRequest[0](group))
    if found.error_code:
        raise Refused("the group has no coordinator")
    return found.host, found.port


def send(node: str, log: str, message: Any) -> Any:
    topic, partition = locate(log)
    records = MemoryRecordsBuilder(magic=2, compression_type=0, batch_size=MAX_BYTES)
    records.append(None, None, json.dumps(message).encode())
    records.close()
    request = ProduceRequest[3](None, ACKS, TIMEOUT_MILLIS, [(topic, [(partition, records.buffer())])])
    _, error, offset, _ = ask(leader(node, topic, partition), request).topics[0][1][0]
    require(error)
    return offset


def poll(node: str, log: str, offset: int) -> list[Any]:
    topic, partition = locate(log)
    request = FetchRequest[4](-1, 0, 0, MAX_BYTES, 0, [(topic, [(partition, offset, MAX_BYTES)])])
    found = ask(leader(node, topic, partition), request).topics[0][1][0]
    require(0 if found[1] == OFFSET_OUT_OF_RANGE else found[1])
    batches = iter(MemoryRecords(found[-1] or b"").next_batch, None)
    return [[each.offset, json.loads(each.value)] for batch in batches for each in batch if each.offset >= offset]


def commit(node: str, group: str, offsets: dict[str, int]) -> None:
    topics: dict[str, list[tuple[int, int, str]]] = {}
    for log, offset in offsets.items():
        topic, partition = locate(log)
        topics.setdefault(topic, []).append((partition, offset, ""))
    response = ask(coordinator(node, group), OffsetCommitRequest[2](group, -1, "", -1, list(topics.items())))
    for _, partitions in response.topics:
        for _, error in partitions:
            require(error)


def committed(node: str, group: str, logs: list[str]) -> dict[str, int]:
    response = ask(coordinator(node, group), OffsetFetchRequest[2](group, None))
    require(response.error_code)
    offsets = {(topic, each[0]): each[1] for topic, partitions in response.topics for each in partitions}
    return {log: offsets[locate(log)] for log in logs if offsets.get(locate(log), -1) >= 0}


def answer(node: str, body: dict[str, Any]) -> dict[str, Any]:
    kind = body["type"]
    if kind == "init":
        for name, address in body["addresses"].items():
            host, port = address.split(":")
            addresses[name] = host, int(port)
    elif kind == "status":
        if len(ask(addresses[node], MetadataRequest[1]([])).brokers) < len(addresses):
            raise Refused("not all brokers are registered")
        return {"role": "leader"}
    elif kind == "send":
        return {"offset": send(node, body["key"], body["msg"])}
    elif kind == "poll":
        return {"msgs": {log: poll(node, log, offset) for log, offset in body["offsets"].items()}}
    elif kind == "commit_offsets":
        commit(node, body["key"], body["offsets"])
    elif kind == "list_committed_offsets":
        return {"offsets": committed(node, body["key"], body["keys"])}
    else:
        raise Refused(f"{kind} is not supported")
    return {}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    try:
        reply = {"type": body["type"] + "_ok", **answer(message["dest"], body)}
    except Refused as e:
        reply = {"type": "error", "code": 11, "text": str(e)}
    except OSError as e:
        reply = {"type": "error", "code": 0, "text": str(e)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
