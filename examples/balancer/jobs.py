"""A producer and a worker that lose nothing. They read MQ_URL, MQ_TOKEN, and the CA from SSL_CERT_FILE.

python3 jobs.py produce TOPIC    puts each line of its input exactly once
python3 jobs.py work TOPIC       prints each job at least once
"""

import http.client
import json
import os
import ssl
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

PATIENCE_SECONDS = 120
TLS = ssl.create_default_context()


def post(
    path: str, body: object, headers: dict[str, str] | None = None, expected: str = ""
) -> Any:
    """Repeats a request until it has a definite answer. The expected error gives an empty one."""
    common = {
        "Authorization": "Bearer " + os.environ.get("MQ_TOKEN", ""),
        "Content-Type": "application/json",
    }
    request = urllib.request.Request(
        os.environ["MQ_URL"] + path, json.dumps(body).encode(), common | (headers or {})
    )
    request.add_header("Mq-Forward", "true")
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            with urllib.request.urlopen(request, timeout=20, context=TLS) as response:
                return json.load(response)
        except (OSError, http.client.HTTPException) as error:
            if isinstance(error, urllib.error.HTTPError) and 400 <= error.code < 500:
                if error.headers["Mq-Error"] == expected:
                    return {}
                sys.exit(f"{path} failed: {error.read().decode()}")
            if time.monotonic() > deadline:
                sys.exit(f"{path} may or may not have taken effect: {error}")
            time.sleep(0.1)


def produce(messages: str) -> None:
    session = post("/v1/sessions", {"idleMillis": 3_600_000})["session"]
    for sequence, line in enumerate(sys.stdin, 1):
        # All attempts have the same number, so only one takes effect.
        post(
            messages,
            {"messages": [line.rstrip("\n")]},
            {"Mq-Session": str(session), "Mq-Sequence": str(sequence)},
        )


def work(messages: str) -> None:
    while True:
        for job in post(
            messages + "/lease?waitMillis=10000", {}, expected="QUEUE_EMPTY"
        ).get("messages", []):
            # Do the work first. If this process dies, the job comes again when its lease ends.
            print(job["message"], flush=True)
            post(
                messages + "/acknowledge",
                {"receipts": [job["receipt"]]},
                expected="RECEIPT_STALE",
            )


if __name__ == "__main__":
    if len(sys.argv) != 3 or sys.argv[1] not in ("produce", "work"):
        sys.exit(__doc__)
    (produce if sys.argv[1] == "produce" else work)(
        f"/v1/topics/{urllib.parse.quote(sys.argv[2], safe='')}/messages"
    )
