"""A generated shop without a worker: n1 takes payments, n2 orders, and `test` is its suite."""

import http.client
import http.server
import json
import os
import pathlib
import sys
import time

TRAITS = json.loads(pathlib.Path(__file__).with_name("traits.json").read_text())
SUITE, LOOKS = TRAITS["shop"]["suite"], TRAITS["looks"]
ORDER = time.time_ns()
SHOP = http.client.HTTPConnection("n2", 7000, timeout=60)
paid: set[str] = set()


def answer(what: str, order: str) -> tuple[int, str]:
    if what == "error":
        return 500, "oops"
    if what == "charges":
        return 200, str(int(order in paid))
    if what not in ("orders", "prices"):
        return 200, "fine"
    payments = http.client.HTTPConnection("n1", 7000, timeout=60)
    payments.request("POST", "/pay/" + order)
    is_served = payments.getresponse().status == 200
    payments.close()
    if what == "prices":
        return (200, "prices") if is_served else (502, "sorry")
    if is_served:
        paid.add(order)
    is_confirmed = is_served or TRAITS["shop"]["bug"] == "CONFIRMS_UNPAID"
    return (201, "confirmed") if is_confirmed else (502, "sorry")


class Service(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        _, what, order = (body or self.path).split("/")
        status, text = answer(what, order)
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


def expect(wanted: object, got: object) -> None:
    words = "expected {}, got {}" if LOOKS["isEnglish"] else "Soll {}, Ist {}"
    assert wanted == got, words.format(wanted, got)


def ask(what: str, number: int, status: int) -> str:
    name = str(number)
    if LOOKS["paths"] == "WITH_RANDOM_WORDS":
        name = "".join(chr(ord("k") + int(digit)) for digit in str(number + ORDER))
    path = f"/{what}/{name}"
    if LOOKS["paths"] == "ONE_FOR_ALL":
        SHOP.request("POST", "/api", path.encode())
    else:
        SHOP.request("POST", path)
    reply = SHOP.getresponse()
    text = reply.read().decode()
    if not LOOKS["keepsConnection"]:
        SHOP.close()
    expect(status, reply.status)
    return text


def order() -> None:
    ask("orders", ORDER, 201)
    for _ in range(3 if SUITE["check"] == "READS_THREE_TIMES" else 1):
        charges = ask("charges", ORDER, 200)
    for _ in range(SUITE["patienceMillis"] // 500 if SUITE["check"] == "POLLS" else 0):
        if charges != "1":
            time.sleep(0.2)
            charges = ask("charges", ORDER, 200)
    if charges != "1":
        expect("1 charge", charges)


def test() -> None:
    time.sleep(0.2)
    cases = {
        "error_page": lambda: SUITE["expectsError"] and ask("error", 0, 500),
        "order": order,
        "prices": lambda: SUITE["browses"] and ask("prices", 0, 200),
        "products": lambda: [ask("products", i, 200) for i in range(LOOKS["otherRequests"])],
    }
    report, has_failed, suite_began = "", False, time.time()
    for name, case in cases.items():
        began, failure = time.time(), ""
        try:
            if SUITE["hasReport"] or not has_failed:
                case()
        except AssertionError as error:
            print(error)
            has_failed, failure = True, f"<failure type='AssertionError' message='{error}'/>"
        report += f"<testcase name='{name}' time='{time.time() - began:.3f}'>{failure}</testcase>"
    if SUITE["cleansUp"]:
        ask("forget", ORDER, 200)
    if SUITE["hasReport"]:
        report = f"<testsuite time='{time.time() - suite_began:.3f}'>{report}</testsuite>"
        time.sleep(LOOKS["reportDelayMillis"] / 1000)
        pathlib.Path(os.environ["MQ_TEST_REPORTS"], "shop.xml").write_text(report)
    sys.exit(has_failed)


if sys.argv[1] == "test":
    test()
else:
    http.server.ThreadingHTTPServer(("", 7000), Service).serve_forever()
