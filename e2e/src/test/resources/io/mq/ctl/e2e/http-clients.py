"""Uses one address with requests, Node's fetch and curl, as their users would.

It reads MQ_URL, MQ_TOKEN and SSL_CERT_FILE. Without arguments, it prints each client that has passed. With METHOD, URL
and a file with the body, it is the first of those clients: all three print the body as it comes, and then the status.
"""

import json
import os
import subprocess
import sys
import tempfile
import threading

import requests

URL, CA = os.environ["MQ_URL"], os.environ["SSL_CERT_FILE"]
HEADERS = {"Authorization": "Bearer " + os.environ["MQ_TOKEN"], "Content-Type": "application/json"}
FETCH = """
const [method, url, file, headers] = process.argv.slice(1);
new Request(url); // Loads the code of fetch before the body is awaited.
const body = method === 'GET' ? undefined : require('fs').readFileSync(file);
fetch(url, {method, body, headers: JSON.parse(headers)}).then(async response => {
  for await (const part of response.body) process.stdout.write(part);
  console.log('\\n' + response.status);
});
"""
CLIENTS = {
    "requests": lambda *request: [sys.executable, __file__, *request],
    "fetch": lambda *request: ["node", "-e", FETCH, *request, json.dumps(HEADERS)],
    "curl": lambda method, url, file: [
        *["curl", "-sSN", "--cacert", CA, "-X", method, url, "-w", "\n%{http_code}\n"],
        *[f"-H{name}: {value}" for name, value in HEADERS.items()],
        *([] if method == "GET" else ["--data-binary", "@" + file]),
    ],
}


def call(method, url, **more):
    return requests.request(method, url, headers=HEADERS, verify=CA, timeout=120, **more)


def result(process):
    body, _, status = process.communicate()[0].rstrip().rpartition("\n")
    return status, body


def check(client, folder):
    topic = f"{URL}/v1/topics/{client}{URL.rpartition(':')[2]}"
    call("PUT", topic).raise_for_status()

    def launch(method, path, file):
        command = CLIENTS[client](method, topic + path, file)
        variables = dict(os.environ, NODE_EXTRA_CA_CERTS=CA)
        return subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=variables)

    def prepare(path, body=""):
        """Starts a client, and returns a function that lets it post. It waits for the end of its body until then."""
        name = os.path.join(tempfile.mkdtemp(dir=folder), "body")
        os.mkfifo(name)
        process = launch("POST", path, name)
        pipe = open(name, "w")  # This returns once the client has started, and opened the other end.

        def post():
            with pipe:
                pipe.write(body)
            return process

        return post

    def expect(status, text, process):
        got = result(process)
        assert got[0] == status and text in got[1], (client, status, got)

    expect("413", "TOO_LARGE", prepare("/messages", json.dumps({"messages": ["x" * 5_000_000]}))())
    expect("404", "TOPIC_UNKNOWN", prepare("-missing/messages", '{"messages": ["a"]}')())

    # No wait may be longer. On a busy machine each client needs seconds to start, so all start before it.
    long_takes = [prepare("/messages/take?waitMillis=30000") for _ in range(2)]
    short_take = prepare("/messages/take?waitMillis=1000")
    put = prepare("/messages", '{"messages": ["a", "b", "c"]}')
    waiting = [take() for take in long_takes]
    expect("404", "QUEUE_EMPTY", short_take())
    waiting[0].kill()
    waiting[0].wait()
    assert call("POST", topic + "/messages/take?waitMillis=1000").status_code == 404
    expect("201", "count", put())
    expect("200", '"a"', waiting[1])

    # The worker that was killed has taken nothing.
    subscription = launch("GET", "/subscribe", os.devnull)
    limit = threading.Timer(120, subscription.kill)
    limit.start()
    try:
        events = (json.loads(line[5:]) for line in subscription.stdout if line.startswith("data:"))
        for text in "bc":
            job = next(events)
            assert job["message"] == text, (client, job)
            call("POST", topic + "/messages/acknowledge", json={"receipts": [job["receipt"]]}).raise_for_status()
    finally:
        limit.cancel()
        subscription.kill()


if len(sys.argv) > 1:
    with open(sys.argv[3], "rb") as source:
        response = call(sys.argv[1], sys.argv[2], data=source.read(), stream=True)
    for each in response.iter_lines():
        print(each.decode(), flush=True)
    print(response.status_code)
else:
    for name in CLIENTS:
        with tempfile.TemporaryDirectory() as scratch:
            check(name, scratch)
        print(name)
