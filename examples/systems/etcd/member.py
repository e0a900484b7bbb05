"""Adds or removes a member of etcd, unless that has been done: member.py add|remove NODE OTHER_NODE."""

import json
import sys
import urllib.error
import urllib.request
from typing import Any

DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))  # Ignores http_proxy.
change, node, other = sys.argv[1:]
peer = f"http://{node}:2380"


def call(path: str, body: dict[str, Any]) -> Any:
    try:
        with DIRECT.open(f"http://{other}:2379/v3/{path}", json.dumps(body).encode(), timeout=2) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as e:
        sys.exit(json.load(e)["error"])
    except OSError as e:
        sys.exit(f"{other}: {e}")


# A node lists the members from its own state. After a linearizable read, that is up to date.
call("kv/range", {"key": "AA=="})
found = [each["ID"] for each in call("cluster/member/list", {})["members"] if peer in each["peerURLs"]]
if change == "add" and not found:
    call("cluster/member/add", {"peerURLs": [peer]})
if change == "remove" and found:
    call("cluster/member/remove", {"ID": found[0]})
