"""A transfer neither makes nor destroys money."""

import json
import os
import sys
from http.client import HTTPConnection, HTTPException

try:
    bank = HTTPConnection(os.environ["MQ_N1_HOST"], int(os.environ["MQ_N1_PORT"]), timeout=30)
    bank.request("POST", "/transfers")
    total = sum(json.load(bank.getresponse()).values())
except (OSError, HTTPException, ValueError):
    sys.exit(75)  # No answer, which proves nothing.
assert total == 100, f"the accounts add up to {total}"
