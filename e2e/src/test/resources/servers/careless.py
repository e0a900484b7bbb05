"""A set of numbers over HTTP, with the one mistake in its storage that the variable MISTAKE names."""

import os
import queue
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

MISTAKE = os.environ["MISTAKE"]
lock = threading.Lock()
has_failed = threading.Event()


def append(name: str, text: str) -> None:
    file = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    try:
        os.write(file, text.encode())
        os.fsync(file)
    finally:
        os.close(file)


def words(name: str) -> list[str]:
    return Path(name).read_text().replace("\0", " ").split() if Path(name).exists() else []


if not words("id"):
    append("id", str(time.time_ns()))
numbers = set(words("log") + words("table"))
unsaved = words("log")
to_log: queue.Queue[str] = queue.Queue()
for name in words("index"):
    if words(name) != ["header"]:
        sys.exit(f"ERROR {name} has no header")


def add_segment(name: str) -> None:
    # The kill at the end of a disk error must not meet a later segment without its header, which is another bug.
    if MISTAKE == "indexes-first" and not has_failed.is_set():
        append("index", f" {name} ")
        try:
            append(name, "header")
        except OSError:
            has_failed.set()
            append(name, "header")
    elif MISTAKE == "indexes-unsaved":
        try:
            append(name, "header")
        except OSError:
            print("FATAL the segment is not saved", flush=True)
        append("index", f" {name} ")
    elif MISTAKE == "removes-indexed":
        append(name, "header")
        try:
            append("index", f" {name} ")
        except OSError:
            os.remove(name)
            print("FATAL the index is not saved", flush=True)


def log_later() -> None:
    while True:
        append("log", f" {to_log.get()} ")


def checkpoint() -> None:
    while True:
        time.sleep(1 if MISTAKE == "retries-sync" else 0.01)
        with lock:
            text, unsaved[:] = " ".join(unsaved), []
            try:
                append("table", f" {text} " if text else "")
                if MISTAKE == "retries-sync":
                    Path("log").write_text("")
            except OSError as error:
                print("the checkpoint failed:", error, flush=True)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        number = self.path[1:]
        with lock:
            if number:
                add_segment(f"{time.time_ns()}.segment")
                if MISTAKE == "answers-early":
                    to_log.put(number)
                else:
                    append("log", f" {number} ")
                numbers.add(number)
                unsaved.append(number)
            body = " ".join(sorted(numbers)).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Cluster", words("id")[0])
        self.end_headers()
        self.wfile.write(body)


threading.Thread(target=log_later, daemon=True).start()
if MISTAKE in ("retries-sync", "answers-early"):
    threading.Thread(target=checkpoint, daemon=True).start()
ThreadingHTTPServer(("", 7000), Handler).serve_forever()
