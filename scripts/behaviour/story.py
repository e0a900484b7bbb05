"""A story is a list of uses that run in turn in one folder. uses/README.md describes its format."""

import itertools
import re
import textwrap
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
RELEASES = ROOT / "mqctl/src/test/releases"
SHELL, SCRIPT, PARSE = "$", ">", "?"
TEXT, SHAPE = "=", "~"
SETTINGS = ("copy", "env", "keep", "mentions", "needs", "vary", "volatile")

Facts = dict[str, Any]


@dataclass
class Use:
    how: str  # SHELL, SCRIPT or PARSE
    command: str
    output: str = ""  # TEXT, SHAPE or nothing
    exact: list[str] = field(default_factory=list)  # With SHAPE: the fields whose values count.
    facts: Facts = field(default_factory=dict)


@dataclass
class Story:
    name: str
    settings: dict[str, list[str]] = field(default_factory=dict)
    files: dict[str, bytes] = field(default_factory=dict)
    uses: list[Use] = field(default_factory=list)

    def words(self, setting: str) -> list[str]:
        return " ".join(self.settings.get(setting, [])).split()

    def copy(self, root: Path, pattern: str) -> None:
        for file in sorted(root.glob(pattern)):
            if file.is_file() and not {"__pycache__", "runs", "lib", "target"} & set(file.relative_to(root).parts):
                self.files[str(file.relative_to(root))] = file.read_bytes()


def expand(line: str) -> list[str]:
    """Returns a line for each combination of alternatives, which are written <<a|b>>."""
    parts = re.split(r"<<(.*?)>>", line)
    choices = [part.split("|") if n % 2 else [part] for n, part in enumerate(parts)]
    return ["".join(each) for each in itertools.product(*choices)]


def read(file: Path, release: Path) -> Story:
    story = Story(file.stem)
    for line, indented in re.findall(r"(?m)^(\S.*)\n((?:  .*\n)*)", file.read_text(encoding="utf-8")):
        first, _, rest = line.partition(" ")
        if first == "file":
            story.files[rest] = textwrap.dedent(indented).encode()
        elif first.removesuffix(":") in SETTINGS:
            story.settings.setdefault(first.removesuffix(":"), []).append(rest)
        elif re.fullmatch(r"[$>?][=~]?", first):
            command, _, exact = rest.partition(" ## ")
            story.uses += [Use(first[0], each, first[1:], exact.split()) for each in expand(command)]
        elif first != "#":
            raise SystemExit(f"{file}: cannot read the line '{line}'; see README.md in that folder.")
    for pattern in story.words("copy"):
        story.copy(release, pattern)
    return story
