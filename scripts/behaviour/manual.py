"""Draws stories from the manual, the help and the examples of a release, so that they grow with the product."""

import re
import shlex
import zipfile
from pathlib import Path

from behaviour.story import PARSE, SCRIPT, Story, Use

MAX_SAVED_RUN_BYTES = 6_000
SCHEDULE_VALUES = {
    "address": ["new"],
    "atFsync": ["3"],
    "bytes": ["gone", "cached"],
    "bytesPerSecond": ["20000"],
    "calls": ["2"],
    "change": ["add", "remove"],
    "clients": ["4"],
    "delayMillis": ["200"],
    "direction": ["in", "out", "both"],
    "drop": ["all", "some"],
    "jitterMillis": ["10"],
    "jumpMillis": ["5000", "-5000"],
    "messages": ["append", "append append-reply"],
    "peers": ["n2", "[n2, n3]", "client"],
    "port": ["2380"],
    "rate": ["0.25", "25%", "1"],
    "speed": ["2", "0.5"],
    "starting": ["n2"],
    "tells": ["nobody", "clients", "all"],
    "timeoutMillis": ["5"],
}
# Fields that repeat what a fault does anyway.
REDUNDANT = {"isolate": ["direction: both"], "partition": ["direction: both"]}

# The text before a block of code, its language and its text.
Block = tuple[str, str, str]


def helps_in(man_page: str) -> dict[str, str]:
    """Returns the help of each command, from the output of mqctl man."""
    text = re.sub(r"\\f[BIRP]|\\&", "", man_page).replace("\\-", "-")
    return dict(re.findall(r'(?ms)^\.SS "?mqctl ([^"\n]+)"?\n(.*?)(?=^\.S[SH] )', text))


def stories(root: Path, helps: dict[str, str]) -> list[Story]:
    pages = [root / "README.md", *sorted(root.glob("docs/**/*.md")), *sorted(root.glob("examples/**/README.md"))]
    text = "\n".join(page.read_text(encoding="utf-8") for page in pages)
    blocks: list[Block] = re.findall(r"(?ms)([^\n]*)\n\n```(\w*)\n(.*?)^```", text)
    examples = [file.read_text() for file in sorted(root.glob("examples/**/*.yaml"))]
    files = examples + [code for _, language, code in blocks if language in ("yaml", "")]
    return [
        command_lines(root, text, blocks, helps),
        cluster_files(root, blocks),
        schedules(root, [each for each in files if re.search(r"(?m)^faults:", each)]),
        crash_tests(blocks),
        saved_runs(root),
    ]


def command_lines(root: Path, text: str, blocks: list[Block], helps: dict[str, str]) -> Story:
    """Only parses the lines: many name servers or programs that do not exist here."""
    lines = re.findall(r"`(mqctl [^`\n]+)`", text)
    for code in [code for _, _, code in blocks] + list(helps.values()):
        lines += re.findall(r"(?m)^(?:\$ |  )?(?:\w+=\S+ )*(mqctl .*?)(?:   .*| [|>] [^\"'\n]*)?$", code)
    scripts = [file.read_text() for file in sorted(root.glob("examples/**/*.mq"))]
    scripts += [code for _, language, code in blocks if language == "mq"]
    lines += [line for script in scripts for line in script.splitlines() if re.match(r"[a-z]", line)]
    return Story("manual-commands", {"keep": ["accepted"]}, {}, [Use(PARSE, line) for line in sorted(set(lines))])


def cluster_files(root: Path, blocks: list[Block]) -> Story:
    story = Story("manual-clusters", {"keep": ["accepted"]})
    for pattern in ("clusters/*", "programs/*", "bank/*", "orders/*.*", "registers/*", "systems/*/*.*"):
        story.copy(root, f"examples/{pattern}")
    story.files = {name: content for name, content in story.files.items() if not name.endswith((".md", ".xml"))}
    for n, code in enumerate(code for _, _, code in blocks if re.match(r"nodes:", code)):
        story.files[f"manual/{n}.yaml"] = code.encode()
    for name, content in list(story.files.items()):
        if name.endswith(".json") or (name.endswith(".yaml") and re.search(rb"(?m)^nodes:", content)):
            # Whether a program is installed differs from machine to machine.
            story.files[name] = re.sub(rb"(?m)^needs:.*\n(?:[ #].*\n)*", b"", content)
            story.uses.append(Use(SCRIPT, f"mqctl cluster up --dry-run -o json -f {name}"))
            if name.endswith(".yaml"):
                edited = name.replace(".yaml", "-edited.yaml")
                text = f"---\n# owner: team a\n{story.files[name].decode()}\n"
                story.files[edited] = text.replace("\n", "\r\n").encode()
                story.uses.append(Use(SCRIPT, f"mqctl cluster up --dry-run --name other --file={edited}"))
    return story


def schedules(root: Path, written: list[str]) -> Story:
    """A run reads its schedule first. So if it complains of the absent cluster, it has accepted the schedule."""
    story = Story("manual-schedules", {"keep": ["accepted"], "env": ["MQ_CLUSTER=absent"], "mentions": ["absent"]})

    def add(name: str, text: str) -> None:
        name = re.sub(r"[^\w.%-]+", "_", name) + ".yaml"
        story.files[name] = text.encode()
        story.uses.append(Use(SCRIPT, f"mqctl chaos run --schedule {name}"))

    for n, text in enumerate(written):
        add(f"written-{n}", text)
    page = (root / "docs/reference/fault-kinds.md").read_text()
    row = r"(?m)^\| `([\w-]+)` \|[^|\n]*\|[^|\n]*\|([^|\n]*)\|([^|\n]*)\|$"
    for kind, settings, other_names in re.findall(row, page):
        names = re.findall(r"`([\w-]+)`", settings)
        fields = [f"{name}: {value}" for name in names for value in SCHEDULE_VALUES.get(name, ["1"])]
        faults = [(kind, each) for each in ["at: 1s", *fields, *REDUNDANT.get(kind, [])]]
        faults += [(other_name, "at: 1s") for other_name in re.findall(r"`([\w-]+)`", other_names)]
        for name, setting in faults:
            needed = "".join(
                f", {each}: {SCHEDULE_VALUES[each][0]}"
                for each in ("delayMillis", "bytesPerSecond", "jumpMillis", "speed")
                if each in names and each not in setting
            )
            fault = f"kind: {name}, nodes: n1, for: 1s, {setting}{needed}"
            add(f"{name} {setting}", f"version: 2\nduration: 9s\nfaults: [{{{fault}}}]")
    return story


def crash_tests(blocks: list[Block]) -> Story:
    story = Story("manual-crashes", {"keep": ["accepted"]}, {"d/f": b"old\n"})
    for before, language, code in blocks:
        if language == "sh" and (script := re.search(r"`(\w+\.sh)`.*:$", before)):
            story.files[script[1]] = code.encode()
        for words in re.findall(r"(?m)^\$ mqctl chaos crash (--data d .*)", code):
            options = "-o json --time 5m --check-timeout 2m"
            story.uses.append(Use(SCRIPT, f"mqctl chaos crash {options} {shlex.join(shlex.split(words))}"))
    return story


def saved_runs(root: Path) -> Story:
    # These fields list sentences, some with the time of day, and quotes from logs.
    story = Story("saved-runs", {"keep": ["accepted"], "volatile": ["hints", "lines", "notes", "service_errors"]})
    for file in sorted(root.glob("mqctl/src/test/runs/*.zip")):
        if file.stat().st_size <= MAX_SAVED_RUN_BYTES:
            with zipfile.ZipFile(file) as archive:
                story.files.update({f"{file.stem}/{name}": archive.read(name) for name in archive.namelist()})
            for path in (file.stem, f"{file.stem}/history.jsonl"):
                story.uses.append(Use(SCRIPT, f"mqctl chaos check -o json {path}"))
    return story
