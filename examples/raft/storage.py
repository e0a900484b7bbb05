"""What a node of raft.py must not forget. It all lives in one file, which frequent snapshots keep small."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass, field
from typing import Any

Message = dict[str, Any]


@dataclass
class Storage:
    term: int = 0
    vote: str | None = None
    snapshot: dict[str, int] = field(default_factory=dict)
    snapshot_index: int = 0
    snapshot_term: int = 0
    # The entries after the snapshot.
    log: list[Message] = field(default_factory=list)

    @property
    def last_index(self) -> int:
        return self.snapshot_index + len(self.log)

    def entry(self, index: int) -> Message:
        return self.log[index - self.snapshot_index - 1]

    def term_at(self, index: int) -> int | None:
        if index == self.snapshot_index:
            return self.snapshot_term
        return self.entry(index)["term"] if self.snapshot_index < index <= self.last_index else None

    def take_snapshot(self, values: dict[str, int], index: int, term: int) -> None:
        self.log = self.log[index - self.snapshot_index :] if self.term_at(index) == term else []
        self.snapshot, self.snapshot_index, self.snapshot_term = dict(values), index, term
        self.save()

    def save(self) -> None:
        try:
            with open("state.new", "w") as file:
                file.write(json.dumps(vars(self)))
                file.flush()
                os.fsync(file.fileno())
            os.replace("state.new", "state.json")
            folder = os.open(".", os.O_RDONLY)
            os.fsync(folder)
            os.close(folder)
        except OSError as e:
            # The memory is now ahead of the disk, so no other thread may answer from it.
            print(f"ERROR cannot save the state: {e}", flush=True)
            os._exit(1)


def load() -> Storage:
    try:
        with open("state.json") as file:
            storage = Storage(**json.load(file))
    except FileNotFoundError:
        storage = Storage()
    # The node may have been killed before it synced the folder.
    storage.save()
    return storage
