"""A client of a server with only one set. It ignores the key of each request."""

import json
import sys
from urllib.request import urlopen

for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "role": "leader"}
    try:
        if body["type"] != "init":
            url = f"http://{message['dest']}:7000/{body.get('element', '')}"
            with urlopen(url, timeout=5) as answer:
                reply["value"] = [int(word) for word in answer.read().split()]
    except Exception as error:
        reply = {"type": "error", "code": 0, "text": repr(error)}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
