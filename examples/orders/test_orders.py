"""An integration test of the shop. All that it knows of mqctl is the names of two variables."""

import json
import os
import time
import uuid
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from typing import Any
from urllib.parse import urlsplit

ORDERS = os.environ.get("MQ_N1_URL", "http://127.0.0.1:8001")
PAYMENTS = os.environ.get("MQ_N2_URL", "http://127.0.0.1:8002")


def test_each_order_is_charged_once() -> None:
    orders = {str(uuid.uuid4()) for _ in range(100)}
    for order in orders:
        assert call("PUT", f"{ORDERS}/orders/{order}", {"amount": 25}) == {"status": "paid"}

    charges = call("GET", f"{PAYMENTS}/charges")
    assert orders <= charges.keys()
    charged_twice = [order for order, count in charges.items() if count > 1]
    assert not charged_twice, "an order was charged twice"


def call(method: str, url: str, body: object = None) -> Any:
    """Sends a request, and repeats it for up to 30 seconds while the service is unavailable."""
    target = urlsplit(url)
    deadline = time.monotonic() + 30
    while True:
        try:
            with closing(HTTPConnection(target.netloc, timeout=30)) as connection:
                connection.request(method, target.path, None if body is None else json.dumps(body).encode())
                response = connection.getresponse()
                if response.status == 503:
                    raise ConnectionError(response.read().decode())
                return json.load(response)
        except (OSError, HTTPException):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


if __name__ == "__main__":
    test_each_order_is_charged_once()
