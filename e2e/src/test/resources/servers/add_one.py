"""Adds a number to careless.py, and checks that all which it has acknowledged are there."""

import os
import time
from pathlib import Path
from urllib.request import urlopen

time.sleep(0.2)  # mqctl repeats it at once, which would keep a core busy.
number = str(time.time_ns())
with urlopen(f"{os.environ['MQ_N1_URL']}/{number}", timeout=30) as answer:
    present = set(answer.read().decode().split())
    acknowledged = Path(__file__).with_name("acknowledged-" + answer.headers["Cluster"])
with acknowledged.open("a") as file:
    print(number, file=file)
if os.environ["MISTAKE"] in ("retries-sync", "answers-early"):
    assert present >= set(acknowledged.read_text().split()), "numbers are lost"
