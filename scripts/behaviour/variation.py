"""Varies the commands of a story as users do, so that a story need not spell out each form."""

import re
import shlex
import zlib

from behaviour.story import SCRIPT, SHELL, Story

GLOBAL = {"-o": "--output=", "-q": "--quiet", "--cluster": "--cluster="}

# For each command, the long form of each option. It ends in = if the option takes a value.
Options = dict[str, dict[str, str]]


def options_in(helps: dict[str, str]) -> Options:
    options: Options = {}
    for command, text in helps.items():
        options[command] = dict(GLOBAL)
        for short, name, equals in re.findall(r"(?m)^ {2,6}(?:(-\w), )?(--[\w-]+)(=?)", text):
            options[command].update({name: name + equals, short: name + equals})
    return options


def vary(story: Story, options: Options) -> None:
    """Writes the options of half the lines differently. If asked, moves the first use of each command to a shell."""
    seen = set()
    for use in story.uses:
        if use.how != SCRIPT:
            continue
        words = shlex.split(use.command)[1:]
        name = next((words[:n] for n in (3, 2, 1) if " ".join(words[:n]) in options), None)
        if name is None:
            continue
        if zlib.crc32(use.command.encode()) % 2:
            use.command = reordered(name, words[len(name) :], options[" ".join(name)]) or use.command
        if "shell" in story.words("vary") and tuple(name[:2]) not in seen:
            seen.add(tuple(name[:2]))
            use.how = SHELL


def reordered(name: list[str], words: list[str], known: dict[str, str]) -> str:
    """Returns the line with long options: the global ones before the command, the others before its arguments."""
    before: list[str] = []
    after: list[str] = []
    arguments = []
    rest = iter(words)
    for word in rest:
        if word and word in known:
            value = next(rest, "") if known[word].endswith("=") else ""
            (before if word in GLOBAL else after).append(known[word] + value)
        elif word.startswith("-"):
            return ""
        else:
            arguments.append(word)
    return shlex.join(["mqctl", *before, *name, *after, *arguments])
