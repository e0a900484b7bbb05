"""Lets a release begin a search and a crash test, which ReleasesIT continues with each later version."""

import fcntl
import shutil
import sys
from pathlib import Path

from behaviour.observe import Stage
from behaviour.story import Story

# Both are continued only at the path where they began.
TOP = Path("/tmp/mq-saved-runs")
MAX_FILE_BYTES = 100_000

SEARCH = {
    "cluster.yaml": (
        '{nodes: 1, sandbox: true, keeps_data: true, ready: "{port}", command: "python3 {folder}/app.py {port}"}\n'
    ),
    "app.py": """import http.server, os, sys
greeting = os.environ["GREETING"]
http.server.ThreadingHTTPServer(("", int(sys.argv[1])), http.server.SimpleHTTPRequestHandler).serve_forever()
""",
    "search": """#!/bin/sh
exec mqctl chaos search -f cluster.yaml --only kill,pause --skip points --for 1s --jobs 1 "$@" \\
  -- sh -c 'curl -fsS -o /dev/null "$MQ_N1_URL"'
""",
}
BEGIN_SEARCH = (
    "for n in 1 2 3; do GREETING=hello ./search --time 100ms; test $? = 5 || exit 1;"
    " ls -d runs/*search*/*-n1-* && exit; done; false"
)

# Files in --writable places may change before a test is continued, so this machine's programs and libraries do not
# count. The files that the command or the check names do count, so neither may name the script.
CRASH_TEST = {
    "d/f": "old\n",
    "crash-test": """#!/bin/sh
exec mqctl chaos crash -o json --data d --writable /usr --writable /etc --jobs 1 --check-timeout 2m "$@" \\
  --check 'sleep "${DELAY:-0}"; test -s d/f' \\
  -- sh -ec 'for n in 1 2 3 4; do echo $n > d/t; sync d/t; mv d/t d/f; done' < /dev/null
""",
}
BEGIN_CRASH_TEST = (
    'DELAY=3 ./crash-test --time 40s; test "$(wc -l < runs/latest/checkpoint.txt)" -gt 3 || exit 1;'
    " mqctl chaos crash --only kill --data d --runs found -- sh -c 'echo new > d/f'; test $? = 4"
)


def record(root: Path) -> dict[str, bytes]:
    """Returns the files of both, in the folders search and crash-test."""
    with TOP.with_suffix(".lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        return begin(root, "search", SEARCH, BEGIN_SEARCH) | begin(root, "crash-test", CRASH_TEST, BEGIN_CRASH_TEST)


def begin(root: Path, name: str, files: dict[str, str], command: str) -> dict[str, bytes]:
    shutil.rmtree(TOP, ignore_errors=True)
    TOP.mkdir()
    place = Stage(root, Story(name, files={path: text.encode() for path, text in files.items()}), TOP)
    try:
        status, out, err = place.run(["bash", "-c", command])
        if status != 0:
            sys.exit(f"{command} ended with exit code {status}:\n{out}{err}")
        return {
            f"{name}/{file.relative_to(place.work)}": file.read_bytes().replace(bytes(root), b"RELEASE")
            for file in sorted(place.work.rglob("*"))
            if is_needed(file)
        }
    finally:
        place.end_processes()
        shutil.rmtree(TOP, ignore_errors=True)


def is_needed(file: Path) -> bool:
    is_plain = file.is_file() and not file.is_symlink()
    return is_plain and file.suffix not in (".html", ".log") and file.stat().st_size <= MAX_FILE_BYTES
