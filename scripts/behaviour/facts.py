"""Turns output into facts: names with a value, or with a type such as <number> if the value may vary."""

import json
import re
from typing import Any

from behaviour.story import SHAPE, TEXT, Facts, Story, Use

# Sentences for people, which may change.
SENTENCES = set(
    "advice again cause description detail doubts evidence explanation headline reason reasons remark sentence"
    " summary text title warnings other_reasons".split()
)
# What depends on the machine, the moment or the version, even if two recordings agree on it.
VOLATILE = set("at created_at millis pid remaining_ms url version".split())
# Whether these are in the environment of a node depends on the user and the machine.
OF_MACHINE = {"HOME", "JAVA_HOME", "LOGNAME", "USER"}
ANY = "<any>"
TYPES = {dict: "<object>", list: "<list>", str: "<text>", bool: "<boolean>", int: "<number>", float: "<number>"}
VERDICT = re.compile(r"\b(?:OK|VIOLATION|UNDECIDED)\b")


def type_of(value: Any) -> str:
    return value if value in (ANY, *TYPES.values()) else TYPES.get(type(value), ANY)


def holds(recorded: Any, present: Any) -> bool:
    """A value that varies may also be null, as the pid of a node that is down."""
    if recorded == type_of(recorded):
        return recorded == ANY or type_of(present) in (recorded, ANY)
    return bool(recorded == present) and type_of(recorded) == type_of(present)


def stable(first: Facts, second: Facts) -> Facts:
    """Returns what two observations have in common."""
    common = {}
    for name, value in first.items():
        if name in second and value == second[name]:
            common[name] = value
        elif name in second and name.startswith("json"):
            common[name] = type_of(value) if type_of(value) == type_of(second[name]) else ANY
    return common


def of_output(story: Story, use: Use, out: str, err: str) -> Facts:
    facts: Facts = {f"mentions {word}": word in err for word in story.words("mentions")}
    if use.output == TEXT:
        return facts | {"stdout": out}
    values = json_values(out)
    if values:
        vague = SENTENCES | VOLATILE | set(story.words("volatile"))
        add_fields(facts, "json", values[0] if len(values) == 1 else values, use.output != SHAPE, use.exact, vague)
    elif verdicts := VERDICT.findall(out):
        facts["verdict"] = verdicts[0]
    elif use.output != SHAPE:
        facts["prints"] = bool(out)
    return facts


def json_values(text: str) -> list[Any]:
    for parts in ([text], text.splitlines()):
        try:
            return [json.loads(part) for part in parts]
        except ValueError:
            pass
    return []


def add_fields(facts: Facts, path: str, value: Any, is_exact: bool, exact: list[str], vague: set[str]) -> None:
    if isinstance(value, dict):
        for name, inner in value.items():
            is_verdict = name == "verdict" and VERDICT.fullmatch(str(inner)) is not None
            if name in OF_MACHINE:
                continue
            if name in exact or is_verdict:
                add_fields(facts, f"{path}.{name}", inner, True, exact, vague)
            elif name in vague or (name == "verdict" and isinstance(inner, str)):
                facts[f"{path}.{name}"] = type_of(inner)
            else:
                add_fields(facts, f"{path}.{name}", inner, is_exact, exact, vague)
    elif isinstance(value, list) and (is_exact or (exact and path == "json")):
        facts[f"{path}.length"] = len(value)
        for n, element in enumerate(value):
            add_fields(facts, f"{path}[{n}]", element, is_exact, exact, vague)
    elif isinstance(value, list):
        # Timing decides which elements a nested list has, so only the rows of a table count.
        facts[path] = type_of(value)
        for element in value if path == "json" else []:
            add_fields(facts, f"{path}[]", element, False, exact, vague)
    elif is_exact:
        facts[path] = value
    elif facts.get(path, ANY) == ANY:
        facts[path] = type_of(value)
