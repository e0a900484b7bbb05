"""Compares what a checkout does with the recording of the last release."""

import collections
import json
import re
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from behaviour import facts, observe, recording
from behaviour.story import RELEASES, Facts, Story

CORRECTIONS = RELEASES / "corrections.txt"
KEYS = ("story", "use", "fact", "was", "now")
MAX_SHOWN_FACTS = 10
MAX_SHOWN_CHARACTERS = 1_500
SKIPPED = 3

# Differences and corrections have the same keys. A correction also has a reason.
Entry = dict[str, str]


@dataclass
class Changed:
    """A use that differs from its recording."""

    differences: list[Entry]
    output: str


def read_corrections(text: str) -> list[Entry]:
    entries = []
    for paragraph in re.split(r"\n\s*\n", re.sub(r"(?m)^#.*\n", "", text)):
        entry = dict(re.findall(r"(?m)^(\w+): +(.*\S)", paragraph))
        if paragraph.strip() and set(entry) != {*KEYS, "reason"}:
            sys.exit(f"Each entry of {CORRECTIONS.name} needs {', '.join(KEYS)} and reason; got:\n{paragraph}")
        entries += [entry] if entry else []
    return entries


def matches(correction: Entry, difference: Entry) -> bool:
    """One entry can cover a fact in all uses of a story, as when a field is gone."""
    keys = ("story", "fact", "now") if correction["use"] == correction["was"] == "*" else KEYS
    return all(correction[key] == difference[key] for key in keys)


def changes(story: Story, observed: list[Facts]) -> list[Changed]:
    found = []
    seen: collections.Counter[str] = collections.Counter()
    for use, present in zip(story.uses, observed):
        seen[use.command] += 1
        name = use.command + (f" (use {seen[use.command]})" if seen[use.command] > 1 else "")
        differences = [
            dict(zip(KEYS, (story.name, name, fact, json.dumps(value), shown(present, fact))))
            for fact, value in use.facts.items()
            if fact not in present or not facts.holds(value, present[fact])
        ]
        found += [Changed(differences, present["output"])] if differences else []
    return found


def shown(present: Facts, fact: str) -> str:
    return json.dumps(present[fact]) if fact in present else "missing"


def paragraph(entry: Entry) -> str:
    return "".join(f"{key}: {value}\n" for key, value in entry.items())


def report(changed: list[Changed], corrections: list[Entry]) -> list[str]:
    """Describes each difference that no correction names, and each correction that names no difference."""
    problems = []
    for use in changed:
        left = [each for each in use.differences if not any(matches(entry, each) for entry in corrections)]
        if left:
            more = f"# and {len(left) - MAX_SHOWN_FACTS} more facts\n" if len(left) > MAX_SHOWN_FACTS else ""
            output = "".join(f"# | {line}\n" for line in use.output[:MAX_SHOWN_CHARACTERS].splitlines())
            problems.append("\n".join(map(paragraph, left[:MAX_SHOWN_FACTS])) + more + output)
    for entry in corrections:
        if not any(matches(entry, each) for use in changed for each in use.differences):
            problems.append(f"# This entry of {CORRECTIONS.name} matches no difference; remove it.\n{paragraph(entry)}")
    return problems


def compare(root: Path, names: list[str]) -> int:
    """Prints the problems of the named stories, or else of all, and returns the exit code."""
    corrections = read_corrections(CORRECTIONS.read_text(encoding="utf-8"))
    recorded = recording.load(recording.RECORDING)
    if unknown := set(names) - {story.name for story in recorded}:
        sys.exit(f"The recording has no story {', '.join(unknown)}.")
    chosen = [story for story in recorded if story.name in names or not names]
    runnable = [story for story in chosen if not observe.lacks(story)]
    with ThreadPoolExecutor(observe.AT_ONCE) as pool:
        results = pool.map(lambda story: changes(story, observe.observe(root, story)), runnable)
        changed = [use for result in results for use in result]

    left_out = {story.name for story in recorded} - {story.name for story in runnable}
    problems = report(changed, [entry for entry in corrections if entry["story"] not in left_out])
    print(*problems, sep="\n", end="\n" if problems else "")
    for story in chosen:
        if missing := observe.lacks(story):
            print(f"Skipped the story {story.name}, which needs {' and '.join(missing)}.")
    uses = [use for story in runnable for use in story.uses]
    print(f"Compared {sum(len(use.facts) for use in uses)} facts of {len(uses)} uses; problems: {len(problems)}.")
    if problems:
        print(f"Restore what the release did, or list the change in the changelog and copy it to {CORRECTIONS.name}.")
    return 1 if problems else SKIPPED if len(runnable) < len(chosen) else 0
