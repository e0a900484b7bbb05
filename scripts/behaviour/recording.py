"""Records stories with a release. A recording holds its own copy of their commands and files."""

import dataclasses
import json
import subprocess
import sys
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from behaviour import facts, manual, observe, variation
from behaviour.story import RELEASES, Story, Use, read

RECORDING = RELEASES / "behaviour.zip"


def load(file: Path) -> list[Story]:
    stories = []
    with zipfile.ZipFile(file) as archive:
        for name in archive.namelist():
            saved = json.loads(archive.read(name))
            files = {path: text.encode(errors="surrogateescape") for path, text in saved["files"].items()}
            stories.append(Story(Path(name).stem, saved["settings"], files, [Use(**use) for use in saved["uses"]]))
    return stories


def store(file: Path, stories: list[Story]) -> None:
    with zipfile.ZipFile(file, "w") as archive:
        for story in sorted(stories, key=lambda each: each.name):
            files = {path: content.decode(errors="surrogateescape") for path, content in story.files.items()}
            saved = dict(settings=story.settings, files=files, uses=[dataclasses.asdict(use) for use in story.uses])
            archive.writestr(zipfile.ZipInfo(f"{story.name}.json"), json.dumps(saved), zipfile.ZIP_DEFLATED, 9)


def record(root: Path, names: list[str]) -> Path:
    """Records the named stories again, or else all stories."""
    man_page = subprocess.check_output([root / "mqctl/bin/mqctl", "man"], text=True)
    helps = manual.helps_in(man_page)
    stories = [read(file, root) for file in sorted(RELEASES.glob("uses/*.txt"))] + manual.stories(root, helps)
    if unknown := set(names) - {story.name for story in stories}:
        sys.exit(f"There is no story {', '.join(unknown)}; choose from {', '.join(each.name for each in stories)}.")
    stories = [story for story in stories if story.name in names or not names]
    for story in stories:
        if missing := observe.lacks(story):
            sys.exit(f"The story {story.name} needs {' and '.join(missing)} on the PATH.")
        if "vary" in story.settings:
            variation.vary(story, variation.options_in(helps))
    with ThreadPoolExecutor(observe.AT_ONCE) as pool:
        list(pool.map(lambda story: record_story(root, story), stories))
    kept = [story for story in load(RECORDING) if story.name not in names] if names else []
    store(RECORDING, kept + stories)
    return RECORDING


def record_story(root: Path, story: Story) -> None:
    for use, first, second in zip(story.uses, observe.observe(root, story), observe.observe(root, story)):
        del first["output"]
        use.facts = facts.stable(first, second)
        varying = [name for name in first if use.facts.get(name, ...) != first[name]]
        if varying:
            # What differs in two runs may agree by chance in the next recording, and then fail now and then.
            print(f"{story.name}: {use.command}\n  varies in {', '.join(varying[:9])}", file=sys.stderr)
    if "keep" in story.settings:
        story.uses = [use for use in story.uses if is_accepted(use)]
    if not story.uses:
        sys.exit(f"The release accepts no use of the story {story.name}.")


def is_accepted(use: Use) -> bool:
    signs = [value for name, value in use.facts.items() if name.startswith(("mentions", "is accepted"))]
    return all(signs) if signs else use.facts.get("exit", 2) != 2
