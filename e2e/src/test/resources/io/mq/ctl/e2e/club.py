"""The client of a system whose state is files: club.py FOLDER.

A node is a member unless FOLDER has a file out-NODE. Members share their sets. Any other node is a cluster of its own,
which it leads, and what it acknowledges is never seen again.
"""

import json
import sys
from pathlib import Path

folder = Path(sys.argv[1])
for message in map(json.loads, sys.stdin):
    node, body = message["dest"], message["body"]
    is_alone = (folder / f"out-{node}").exists()
    file = folder / f"{node if is_alone else 'all'}-{body.get('key')}"
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "status":
        reply.update(role="leader" if is_alone or node == "n1" else "follower", term=1)
    elif body["type"] == "add":
        with file.open("a") as elements:
            elements.write(f"{body['element']}\n")
    elif body["type"] == "read":
        reply["value"] = file.read_text().split() if file.exists() else []
    print(json.dumps({"body": reply}), flush=True)
