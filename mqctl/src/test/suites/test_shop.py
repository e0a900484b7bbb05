import os
import time
from http.client import HTTPConnection

import pytest


def ask(method, path):
    shop = HTTPConnection(os.environ["SHOP"].removeprefix("http://"))
    shop.request(method, path)
    return shop.getresponse().read().decode()


@pytest.fixture
def cart():
    assert ask("POST", "/carts") == "1"
    yield time.time_ns()
    assert ask("DELETE", "/carts") == "1"


def test_is_charged_once(cart):
    assert ask("POST", f"/orders/{cart}") == "1"
    assert ask("GET", f"/charges/{cart}") == "1"


def test_is_shipped():
    order = time.time_ns()
    ask("POST", f"/orders/{order}")
    assert any(ask("GET", f"/parcels/{order}") == "1" for _ in range(4))
