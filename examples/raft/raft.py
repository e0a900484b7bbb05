"""A small Raft for a key-value store, with two bugs. docs/testing/raft.md finds and fixes them.

server.py holds `lock` whenever it calls a method.
"""

from __future__ import annotations

import random
import threading
import time

import storage
from storage import Message

ELECTION_SECONDS = (0.6, 1.2)
COMMIT_SECONDS = 1.0
SNAPSHOT_EVERY = 50


class Raft:
    def __init__(self, name: str, peers: list[str]) -> None:
        self.name, self.peers = name, peers
        self.lock = threading.Condition()
        self.disk = storage.load()
        self.role = "follower"
        self.disk.vote = None
        # An entry is applied as soon as it is known to be committed.
        self.values, self.applied = dict(self.disk.snapshot), self.disk.snapshot_index
        self.votes: set[str] = set()
        self.next: dict[str, int] = {}
        self.match: dict[str, int] = {}
        # The answers that clients wait for, by the index and the term of their entries.
        self.answers: dict[tuple[int, int], Message | None] = {}
        self.postpone_election()

    def status(self) -> Message:
        return {"role": self.role, "term": self.disk.term, "applied": self.applied}

    def serve(self, command: Message) -> Message:
        if self.role != "leader":
            return {"error": "not the leader"}
        if command["type"] == "read":
            return self.execute(command)
        return self.replicate(command)

    def replicate(self, command: Message) -> Message:
        place = (self.disk.last_index + 1, self.disk.term)
        self.answers[place] = None
        self.append(command)
        self.lock.wait_for(lambda: self.answers[place] is not None, COMMIT_SECONDS)
        answer = self.answers.pop(place)
        return {"error": "not committed in time"} if answer is None else answer

    def execute(self, command: Message) -> Message:
        if command["type"] == "read":
            return {"value": self.values.get(command["key"])}
        if command["type"] == "write":
            self.values[command["key"]] = command["value"]
        if command["type"] == "cas":
            if self.values.get(command["key"]) != command["from"]:
                return {"error": "another value"}
            self.values[command["key"]] = command["to"]
        return {}

    def append(self, command: Message) -> None:
        self.disk.log.append({"term": self.disk.term, "command": command})
        self.disk.save()
        self.lock.notify_all()

    def commit(self, index: int) -> None:
        while self.applied < index:
            self.applied += 1
            entry = self.disk.entry(self.applied)
            answer = self.execute(entry["command"])
            if (self.applied, entry["term"]) in self.answers:
                self.answers[self.applied, entry["term"]] = answer
                self.lock.notify_all()
        if self.applied - self.disk.snapshot_index >= SNAPSHOT_EVERY:
            self.disk.take_snapshot(self.values, self.applied, self.disk.entry(self.applied)["term"])

    def become(self, role: str) -> None:
        self.role = role
        print(f"term {self.disk.term}: became {role}", flush=True)
        self.lock.notify_all()

    def postpone_election(self) -> None:
        self.election_time = time.monotonic() + random.uniform(*ELECTION_SECONDS)

    def tick(self) -> None:
        if self.role == "leader":
            self.postpone_election()
        elif time.monotonic() > self.election_time:
            self.disk.term, self.disk.vote = self.disk.term + 1, self.name
            self.disk.save()
            self.votes = {self.name}
            self.postpone_election()
            self.become("candidate")

    def see_term(self, term: int) -> None:
        if term > self.disk.term:
            self.disk.term, self.disk.vote = term, None
            self.disk.save()
            self.become("follower")

    def request_for(self, peer: str) -> Message | None:
        """Returns the next message that this node has for a peer."""
        disk = self.disk
        request: Message = {"from": self.name, "term": disk.term}
        if self.role == "candidate":
            return request | {"type": "vote", "last": [disk.term_at(disk.last_index), disk.last_index]}
        if self.role == "follower":
            return None
        if self.next[peer] <= disk.snapshot_index:
            request["snapshot"] = disk.snapshot
        before = max(self.next[peer] - 1, disk.snapshot_index)
        entries = disk.log[before - disk.snapshot_index :]
        request |= {"type": "append", "before": [disk.term_at(before), before]}
        return request | {"entries": entries, "commit": self.applied}

    def has_entries_for(self, peer: str) -> bool:
        return self.role == "leader" and self.next[peer] <= self.disk.last_index

    def on_request(self, request: Message) -> Message:
        self.see_term(request["term"])
        if request["term"] < self.disk.term:
            return {"term": self.disk.term}
        if request["type"] == "vote":
            return {"term": self.disk.term, "granted": self.on_vote(request)}
        return {"term": self.disk.term, "match": self.on_append(request)}

    def on_vote(self, request: Message) -> bool:
        disk = self.disk
        is_behind = request["last"] < [disk.term_at(disk.last_index), disk.last_index]
        if is_behind or disk.vote not in (None, request["from"]):
            return False
        disk.vote = request["from"]
        disk.save()
        self.postpone_election()
        return True

    def on_append(self, request: Message) -> int:
        """Returns an index up to which this log equals the leader's."""
        disk = self.disk
        if self.role != "follower":
            self.become("follower")
        self.postpone_election()
        term, index = request["before"]
        if "snapshot" in request and index > self.applied:
            disk.take_snapshot(request["snapshot"], index, term)
            self.values, self.applied = dict(disk.snapshot), index
            print(f"term {disk.term}: installed a snapshot up to entry {index}", flush=True)
        if disk.term_at(index) != term:
            # Every leader has the committed entries.
            return self.applied
        for entry in request["entries"]:
            index += 1
            if disk.term_at(index) != entry["term"]:
                disk.log[index - disk.snapshot_index - 1 :] = [entry]
        if request["entries"]:
            disk.save()
        self.commit(min(request["commit"], index))
        return int(index)

    def on_reply(self, peer: str, request: Message, reply: Message) -> None:
        self.see_term(reply["term"])
        if request["term"] != self.disk.term:
            return
        majority = (len(self.peers) + 1) // 2 + 1
        if self.role == "candidate" and reply["granted"]:
            self.votes.add(peer)
            if len(self.votes) >= majority:
                self.next = dict.fromkeys(self.peers, self.disk.last_index + 1)
                self.match = dict.fromkeys(self.peers, 0)
                self.become("leader")
                self.append({"type": "no-op"})
        elif self.role == "leader" and request["type"] == "append":
            self.match[peer], self.next[peer] = reply["match"], reply["match"] + 1
            stored = sorted([self.disk.last_index, *self.match.values()])[-majority]
            if self.disk.term_at(stored) == self.disk.term:
                self.commit(stored)
