"""Runs the suites in this folder against a small shop, and saves what mqctl would see of each run.

RecordedSuitesTest replays the result. This needs pytest, node, curl and Maven.
"""

import json
import os
import re
import shutil
import socketserver
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
COMMANDS = {
    "pytest": f"{sys.executable} -m pytest -q --junitxml=TEST-shop.xml",
    "node": "node --test --test-reporter=tap shop.test.mjs",
    "junit": "mvn -B -q test-compile org.apache.maven.plugins:maven-surefire-plugin:3.6.1:test",
    "shell": "sh shop.sh",
}


def now():
    return int(time.time() * 1000)


class Shop(socketserver.StreamRequestHandler):
    def handle(self):
        asked = now()
        line = self.rfile.readline().decode()
        while self.rfile.readline().strip():
            pass
        status, body = 200, "1"
        trouble = self.server.trouble
        if trouble == "down" or (trouble == "no-clean-up" and line.startswith("DELETE")):
            status, body = 503, "sorry"
        elif trouble == "twice" and "/charges/" in line:
            body = "2"
        elif trouble == "unshipped" and "/parcels/" in line:
            body = "0"
        answer = f"HTTP/1.1 {status} \r\nConnection: close\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        self.server.seen.append({"asked": asked, "request": line + "\r\n", "answer": answer})
        self.wfile.write(answer.encode())


def record(command, server, trouble):
    server.trouble, server.seen = trouble, []
    env = dict(os.environ, SHOP=f"http://127.0.0.1:{server.server_address[1]}", NO_COLOR="1")
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(HERE, folder, dirs_exist_ok=True)
        began = now()
        done = subprocess.run(
            command + " 2>&1", shell=True, cwd=folder, env=env, text=True, capture_output=True, check=False
        )
        report = "".join(it.read_text() for it in Path(folder).rglob("TEST-*.xml"))
        run = {"trouble": trouble, "began": began, "ended": now(), "code": done.returncode}
        run["report"] = re.sub(r'(?s)<properties>.*</properties>| hostname="[^"]*"', "", report)
        return json.dumps(run | {"output": done.stdout, "exchanges": server.seen}).replace(folder, "/shop")


with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Shop) as shop:
    threading.Thread(target=shop.serve_forever, daemon=True).start()
    for name, words in COMMANDS.items():
        runs = [record(words, shop, it) for it in ("none", "down", "no-clean-up", "twice", "unshipped")]
        (HERE / f"{name}.jsonl").write_text("\n".join(runs) + "\n")
    shop.shutdown()
