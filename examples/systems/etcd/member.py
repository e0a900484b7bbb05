"""Adds or removes a member of etcd, unless that has been done: member.py add|remove NODE OTHER_NODE."""

import contextlib
import json
import sys
import urllib.error
import urllib.request
from typing import Any

DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))  # Ignores http_proxy.
change, node, other = sys.argv[1:]
peer = f"http://{node}:2380"


def call(host: str, path: str, body: dict[str, Any]) -> Any:
    with DIRECT.open(f"http://{host}:2379/v3/{path}", json.dumps(body).encode(), timeout=2) as answer:
        return json.load(answer)


def members(host: str) -> list[dict[str, Any]]:
    return list(call(host, "cluster/member/list", {})["members"])


def ids_of_node(host: str) -> list[str]:
    return [each["ID"] for each in members(host) if peer in each["peerURLs"]]


def require_agreement() -> None:
    """A new member takes its id from any other. From one that lags, it would get the id that was removed."""
    wanted = ids_of_node(other)
    for name in [each["name"] for each in members(other) if "name" in each]:
        with contextlib.suppress(OSError):  # One that is down gives no id.
            if ids_of_node(name) != wanted:
                sys.exit(f"{name} has not heard of the new {node} yet")


try:
    # A node lists the members from its own state. After a linearizable read, that is up to date.
    call(other, "kv/range", {"key": "AA=="})
    found = ids_of_node(other)
    if change == "remove" and found:
        call(other, "cluster/member/remove", {"ID": found[0]})
    if change == "add":
        if not found:
            call(other, "cluster/member/add", {"peerURLs": [peer]})
        require_agreement()
except urllib.error.HTTPError as e:
    sys.exit(json.load(e)["error"])
except OSError as e:
    sys.exit(f"{other}: {e}")
