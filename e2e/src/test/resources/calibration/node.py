"""A Maelstrom node: node.py WORKLOAD TRAIT... It is correct unless a trait says otherwise."""

import itertools
import json
import sys
import threading
import time

import styles

WORKLOAD, TRAITS = sys.argv[1], set(sys.argv[2:])
LAZY = "lazy" in TRAITS
mutex = threading.RLock()
numbers = itertools.count(1)
callbacks = {}
me, nodes = None, []


def send(dest, body):
    with mutex:
        sys.stdout.write(json.dumps({"src": me, "dest": dest, "body": body}) + ("" if "no-newline" in TRAITS else "\n"))
        sys.stdout.flush()


def ask(dest, body, callback):
    number = next(numbers)
    callbacks[number] = callback
    send(dest, {**body, "msg_id": number})


def error(code):
    return {"type": "error", "code": code, "text": "no"}


class Echo:
    def handle(self, body, reply):
        if "no-echo" in TRAITS:
            return reply({})
        reply({"echo": body["echo"].upper() if "shouts" in TRAITS else body["echo"]})


class Ids:
    def __init__(self):
        self.count = itertools.count()

    def handle(self, body, reply):
        count, index = next(self.count), nodes.index(me)
        if "same-ids" in TRAITS:  # Equal objects, whose keys each node writes in its own order.
            reply({"id": {"a": count, "b": 0} if index == 0 else {"b": 0, "a": count} if index == 1 else [count]})
        elif "mixed-types" in TRAITS:
            reply({"id": [count, str(count), [count]][index]})
        else:
            reply({"id": f"{me}-{count}"})


class Gossiping:
    """Sends its whole state to all others: regularly, and if it is eager also after each change."""

    def gossip(self):
        if "selfish" not in TRAITS and not ("last-is-selfish" in TRAITS and me == nodes[-1]):
            for node in nodes:
                if node != me:
                    send(node, {"type": "gossip", "state": self.state()})

    def run(self):
        while True:
            time.sleep(2 if LAZY else 0.002 if "restless" in TRAITS else 0.5)
            with mutex:
                self.gossip()

    def changed(self):
        if "eager" in TRAITS:
            self.gossip()


class GrowingSet(Gossiping):
    def __init__(self):
        self.since = {}

    def state(self):
        now = time.monotonic()
        return [each for each, since in self.since.items() if "gives-up" not in TRAITS or now - since < 4]

    def merge(self, elements):
        for element in elements:
            self.since.setdefault(element, time.monotonic())

    def handle(self, body, reply):
        if body["type"] != "read":
            self.merge([body["message" if WORKLOAD == "broadcast" else "element"]])
            self.changed()
            return reply({})
        if "flickers" in TRAITS and self.since and time.monotonic() - max(self.since.values()) < 1:
            return reply({"value": list(self.since)[:-1]})
        elements = [str(each) if "texts" in TRAITS else each for each in self.since]
        value = " ".join(map(str, elements)) if "joins" in TRAITS else elements or None
        reply({"messages" if WORKLOAD == "broadcast" else "value": value})


class Counter(Gossiping):
    def __init__(self):
        self.totals = {}

    def state(self):
        return self.totals

    def merge(self, totals):
        for name, total in totals.items():
            self.totals[name] = max(total, self.totals.get(name, 0))

    def handle(self, body, reply):
        if body["type"] == "add":
            name = ("-" if body["delta"] < 0 and "only-up" not in TRAITS else "+") + me
            self.totals[name] = self.totals.get(name, 0) + abs(body["delta"])
            self.changed()
            return reply({})
        value = sum(-total if name[0] == "-" else total for name, total in self.totals.items())
        reply({"value": float(value) if "floats" in TRAITS else value})


class StoredCounter:
    """Keeps the sum in seq-kv, where a read is fresh only after a write that changes something."""

    def handle(self, body, reply):
        def read(then):
            ask("seq-kv", {"type": "read", "key": "sum"}, lambda found: then(found.get("value", 0)))

        def add(old):
            cas = {"type": "cas", "key": "sum", "from": old, "to": old + body["delta"], "create_if_not_exists": True}
            ask("seq-kv", cas, lambda done: reply({}) if done["type"] == "cas_ok" else read(add))

        if body["type"] == "add":
            return read(add)
        marker = 0 if "same-marker" in TRAITS else next(numbers)
        ask("seq-kv", {"type": "write", "key": me, "value": marker}, lambda _: read(lambda sum: reply({"value": sum})))


class Registers:
    def __init__(self):
        self.values = {}

    def handle(self, body, reply):
        key = body["key"]
        if body["type"] != "write" and key not in self.values:
            return reply(error(20))
        if body["type"] == "read":
            return reply({"value": self.values[key]})
        if body["type"] == "cas" and "no-cas" in TRAITS:
            return reply(error(10))
        if body["type"] == "cas" and self.values[key] != body["from"]:
            return reply(error(22))
        self.values[key] = body["value" if body["type"] == "write" else "to"]
        reply({})


class Locks:
    def __init__(self):
        self.held = set()

    def handle(self, body, reply):
        if body["type"] == "release":
            self.held.discard(body["key"])
        elif body["key"] in self.held and "generous" not in TRAITS:
            return reply(error(11))
        elif body["type"] == "acquire":
            self.held.add(body["key"])
        reply({})


class Database:
    """Executes a transaction at once, or with "interleaves" one step every few milliseconds."""

    def __init__(self):
        self.values = {}

    def handle(self, body, reply, done=0):
        steps = body["txn"]
        for step in steps[done:]:
            f, key, value = step
            if f == "r":
                step[2] = self.values.get(key)
                if "reverses" in TRAITS and step[2]:
                    step[2] = step[2][::-1]
            else:
                self.values[key] = value if f == "w" else [*self.values.get(key, []), value]
            done += 1
            if "interleaves" in TRAITS and done < len(steps):
                return threading.Timer(0.1, locked, (self.handle, body, reply, done)).start()
        reply(error(30) if "false-aborts" in TRAITS and next(numbers) % 5 == 0 else {"txn": steps})


class Bank:
    """Executes a transfer at once, or with "interleaves" credits the amount a little later."""

    def __init__(self):
        self.balances = []

    def handle(self, body, reply):
        if body["type"] == "read":
            return reply({"value": self.balances[:]})
        if body["type"] == "open":
            self.balances = self.balances or body["balances"]
            return reply({})
        amount = body["amount"] * (10 if "overdraws" in TRAITS else 1)
        if self.balances[body["from"]] < amount and "overdraws" not in TRAITS:
            return reply(error(22))
        self.balances[body["from"]] -= amount
        if "interleaves" in TRAITS:
            return threading.Timer(0.1, locked, (self.credit, body["to"], amount, reply)).start()
        self.credit(body["to"], amount, reply)

    def credit(self, account, amount, reply):
        self.balances[account] += amount
        reply({})


def locked(function, *arguments):
    with mutex:
        function(*arguments)


class Logs:
    """Has gaps between its offsets, and returns at most three messages of a log."""

    def __init__(self):
        self.logs, self.committed = {}, {}

    def handle(self, body, reply):
        if body["type"] == "send":
            log = self.logs.setdefault(body["key"], [])
            offset = 10 + 2 * len(log)
            is_dropped = "drops" in TRAITS and next(numbers) % 5 == 0
            log.append(None if is_dropped else [offset, body["msg"]])
            reply({"offset": offset})
        elif body["type"] == "poll":
            slack = 2 if "rewinds" in TRAITS else 0
            found = {key: [each for each in self.logs.get(key, []) if each] for key in body["offsets"]}
            reply({"msgs": {k: [e for e in log if e[0] >= body["offsets"][k] - slack][:3] for k, log in found.items()}})
        elif body["type"] == "commit_offsets":
            self.committed.update({} if "forgets-commits" in TRAITS else body["offsets"])
            reply({})
        else:
            reply({"offsets": {key: self.committed[key] for key in body["keys"] if key in self.committed}})


def create():
    if "seq-kv" in TRAITS:
        return StoredCounter()
    kinds = {"echo": Echo, "unique-ids": Ids, "broadcast": GrowingSet, "g-set": GrowingSet, "lin-kv": Registers}
    kinds |= {"txn-list-append": Database, "txn-rw-register": Database, "kafka": Logs}
    kinds |= {"set-full": GrowingSet, "bank": Bank}
    return {**kinds, "g-counter": Counter, "pn-counter": Counter, "lock": Locks}[WORKLOAD]()


def receive(src, body):
    global me, nodes
    kind = body["type"]

    def reply(fields):
        answer = {"type": kind + "_ok", **fields, "in_reply_to": body["msg_id"]}
        if "wrong-" + kind in TRAITS:
            answer["type"] = kind
        if "extra-field" in TRAITS:
            answer["note"] = "hello"
        if LAZY and src[0] == "c":
            threading.Timer(0.05, send, (src, answer)).start()
        else:
            send(src, answer)

    # These are right because only n0 keeps them.
    needs_center = isinstance(program, (Registers, Locks, Database, Logs, Bank))
    is_central = "central" in TRAITS or needs_center and "selfish" not in TRAITS
    if "in_reply_to" in body:
        callbacks.pop(body["in_reply_to"])(body)
    elif kind == "init":
        me, nodes = body["node_id"], body["node_ids"]
        if "prints" in TRAITS:
            print("starting", flush=True)
        reply({})
        if isinstance(program, Gossiping):
            threading.Thread(target=program.run, daemon=True).start()
    elif kind == "topology":
        reply({})
    elif kind == "gossip":
        assert me, "a message came before init was done"
        program.merge(body["state"])
    elif "crashes" in TRAITS and next(numbers) == 10:
        raise RuntimeError("the tenth request")
    elif "half-fails" in TRAITS and next(numbers) % 2 == 0:
        reply(error(13))
    elif is_central and me != "n0":
        ask("n0", body, reply)
    else:
        program.handle(body, reply)


styles.adopt(TRAITS)
program = create()
for line in sys.stdin:
    message = json.loads(line)
    if "late-init" in TRAITS and message["body"]["type"] == "init" and message["dest"] != "n0":
        threading.Timer(1.5, receive, (message["src"], message["body"])).start()
        continue
    with mutex:
        receive(message["src"], message["body"])
