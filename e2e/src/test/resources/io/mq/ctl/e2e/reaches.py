"""Prints the ways in which n3 of an example system hears from n1: reaches.py SYSTEM CLUSTER_JSON."""

import base64
import http.client
import json
import socket
import subprocess
import sys
import time
import urllib.request
import uuid

with open(sys.argv[2]) as file:
    n1, _, n3 = json.load(file)["nodes"]
token = uuid.uuid4().hex


def soon(condition):
    end = time.monotonic() + 3
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.1)
    return True


def etcd():
    def call(node, path, **body):
        url = f"http://{node['ip']}:{node['port']}/v3/kv/{path}"
        body["key"] = base64.b64encode(token.encode()).decode()
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        return json.load(opener.open(url, json.dumps(body).encode(), timeout=10))

    call(n1, "put")
    return {"data": soon(lambda: "kvs" in call(n3, "range", serializable=True))}


def kafka():
    from kafka.protocol.admin import CreateTopicsRequest
    from kafka.protocol.metadata import MetadataRequest
    from kafka.protocol.parser import KafkaProtocol

    def ask(node, request):
        protocol = KafkaProtocol()
        protocol.send_request(request)
        with socket.create_connection((node["ip"], node["port"]), 10) as connection:
            connection.sendall(protocol.send_bytes())
            while data := connection.recv(65536):
                for _, response in protocol.receive_bytes(data):
                    return response
        raise ConnectionError(node["port"])

    def knows(node):
        return any(topic[1] == token for topic in ask(node, MetadataRequest[1](None)).topics)

    ask(n1, CreateTopicsRequest[0]([(token, 1, 1, [], [])], 5000))
    assert soon(lambda: knows(n1))
    return {"data": soon(lambda: knows(n3))}


def nats():
    subscriber, publisher = (socket.create_connection((node["ip"], node["port"])) for node in (n3, n1))
    subscriber.sendall(f"CONNECT {{}}\r\nSUB {token} 1\r\n".encode())
    publisher.sendall(b"CONNECT {}\r\n")
    subscriber.settimeout(0.1)

    def arrives():
        publisher.sendall(f"PUB {token} 0\r\n\r\n".encode())
        try:
            return token.encode() in subscriber.recv(65536)
        except TimeoutError:
            return False

    return {"data": soon(arrives)}


def redis():
    from redis import Redis

    def pings_are_answered():
        others = Redis(n3["ip"], n3["port"]).sentinel_sentinels("mq")
        return any(each["last-ok-ping-reply"] < 1500 for each in others)

    Redis(n1["ip"]).set(token, 1)
    data = soon(lambda: Redis(n3["ip"]).exists(token))
    return {"data": data, "sentinels": soon(pings_are_answered)}


def serf():
    def hears():
        connection = http.client.HTTPConnection(n3["ip"], 8000, timeout=10)
        connection.request("GET", "/" + token)
        return connection.getresponse().status == 200

    subprocess.run(["serf", "event", "-rpc-addr=n1:7373", "-coalesce=false", token], check=True, capture_output=True)
    return {"data": soon(hears)}


def postgresql():
    import psycopg2

    def rows(node, statement):
        connection = psycopg2.connect(host=node["ip"], port=node["port"], user="mq", dbname="postgres")
        with connection, connection.cursor() as cursor:
            cursor.execute(statement, [token])
            return cursor.rowcount

    rows(n1, "INSERT INTO registers VALUES (%s, '1')")
    return {"data": soon(lambda: rows(n3, "SELECT FROM registers WHERE key = %s"))}


print("heard:", *(way for way, works in globals()[sys.argv[1]]().items() if works))
