"""Runs a story with the programs of a checkout, and returns the facts of each use."""

import contextlib
import itertools
import os
import re
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from behaviour import facts
from behaviour.story import PARSE, SHELL, Facts, Story, Use

AT_ONCE = 4  # Stories often wait.
TIMEOUT_SECONDS = 480
# A crash test is continued only if its files have the same times.
FILE_TIME = 1_700_000_000
# What a "while read" loop has yet to read.
REST_OF_LIST = b"the next line\n"
# These save processor time. They show in some output, so they do not come from the caller.
JAVA_OPTIONS = (
    "-XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=6 -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0"
)
# The check of this script stops at the first line that it refuses. Without a check, the first line stops it.
UNREACHED = "expect fail version\n{}\nno-such-command\n"
INHERITED = ("HOME", "JAVA_HOME", "MQ_JAVA_HOME", "XDG_RUNTIME_DIR")


def lacks(story: Story) -> list[str]:
    return [program for program in story.words("needs") if not shutil.which(program)]


def observe(root: Path, story: Story) -> list[Facts]:
    observed = []
    with stage(root, story) as place:
        for is_shell, group in itertools.groupby(story.uses, lambda use: use.how == SHELL):
            uses = list(group)
            observed += [place.in_shell(use) for use in uses] if is_shell else place.in_scripts(uses)
    return observed


class Stage:
    """A folder with the files of a story, and a state folder beside it."""

    def __init__(self, root: Path, story: Story, top: Path) -> None:
        self.root, self.story, self.top, self.work = root, story, top, top / "work"
        self.environment = {name: os.environ[name] for name in INHERITED if name in os.environ}
        self.environment.update(
            PATH=f"{root}/mqctl/bin:{root}/mqnode/bin:{os.environ['PATH']}",
            XDG_STATE_HOME=str(top / "state"),
            MQ_BUILT=str(root),
            MQ_JAVA_OPTS=JAVA_OPTIONS,
            LC_ALL="C.UTF-8",
            PYTHONDONTWRITEBYTECODE="1",
        )
        self.environment.update(word.partition("=")[::2] for word in story.words("env"))
        self.work.mkdir()
        for name, content in story.files.items():
            file = self.work / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
            file.chmod(0o755 if content.startswith(b"#!") else 0o644)
        for file in self.work.rglob("*"):
            os.utime(file, (FILE_TIME, FILE_TIME))

    def run(self, command: list[str], stdin: int = subprocess.DEVNULL) -> tuple[int, str, str]:
        # Files, because a process that stays in the background would keep a pipe open.
        with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
            process = subprocess.Popen(
                command,
                cwd=self.work,
                env=self.environment,
                stdin=stdin,
                stdout=out,
                stderr=err,
                start_new_session=True,
                umask=0o022,
            )
            try:
                process.wait(TIMEOUT_SECONDS)
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
            status = process.wait()
            out.seek(0)
            err.seek(0)
            return status, self.neutral(out.read()), self.neutral(err.read())

    def neutral(self, output: bytes) -> str:
        text = output.decode(errors="backslashreplace")
        text = text.replace(str(self.top), "FOLDER").replace(str(self.root), "RELEASE")
        text = re.sub(r"\d{8}-\d{6}(-[a-z-]+?(?:seed\d+)?)(?:-\d+)?\b(?!-)", r"TIME\1", text)
        text = re.sub(r"seed -?\d{4,}", "seed RANDOM", text)
        return re.sub(r"127\.0\.0\.1:\d{5}", "127.0.0.1:PORT", text)

    def in_shell(self, use: Use) -> Facts:
        """Runs a line as the body of a loop that reads a list from stdin."""
        reading, writing = os.pipe()
        os.write(writing, REST_OF_LIST)
        os.close(writing)
        with open(reading, "rb") as rest:
            status, out, err = self.run(["bash", "-o", "pipefail", "-c", use.command], reading)
            found = {"exit": status, "leaves stdin": rest.read() == REST_OF_LIST}
        return found | facts.of_output(self.story, use, out, err) | {"output": out + err}

    def in_scripts(self, uses: list[Use]) -> list[Facts]:
        """Runs each command as a script of its own, all in one JVM, with a marker before each."""
        scripts = self.top / "scripts"
        scripts.mkdir(exist_ok=True)
        names = []
        for n, use in enumerate(uses):
            line = use.command.removeprefix("mqctl ")
            (scripts / f"mark{n}.mq").write_text("echo @@@@\n")
            (scripts / f"use{n}.mq").write_text(UNREACHED.format(line) if use.how == PARSE else line, encoding="utf-8")
            names += [f"../scripts/mark{n}.mq", f"../scripts/use{n}.mq"]
        _, all_out, all_err = self.run([f"{self.root}/mqctl/bin/mqctl", "run", *names, names[0]])
        outs = all_out.split("@@@@\n")[1:-1]
        errs = re.split(r"mark\d+\.mq", all_err)[1:-1]
        if not len(outs) == len(errs) == len(uses):
            raise SystemExit(f"{self.story.name}: mqctl run did not name and run each script:\n{all_err[-2000:]}")
        observed = []
        for n, (use, out, err) in enumerate(zip(uses, outs, errs)):
            failure = re.search(rf"mqctl: \S*use{n}\.mq:(\d+):(?:.*exit code (\d+))?", err)
            found: Facts
            if use.how == PARSE:
                found = {"is accepted": failure is not None and failure[1] == "3"}
            else:
                # A line that the check refuses has no exit code of its own.
                found = {"exit": int(failure[2] or 2) if failure else 0} | facts.of_output(self.story, use, out, err)
            said = [line for line in err.splitlines() if line.startswith("mqctl: ")]
            observed.append(found | {"output": out + "\n".join(said)})
        return observed

    def end_processes(self) -> None:
        """Kills what still runs in this folder, without the help of the programs under test."""
        inside = f"{self.top}/"
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                places = [(process / "cmdline").read_text(errors="replace"), os.readlink(process / "cwd")]
                if any(inside in place for place in places):
                    os.kill(int(process.name), signal.SIGKILL)


@contextlib.contextmanager
def stage(root: Path, story: Story) -> Iterator[Stage]:
    with contextlib.ExitStack() as cleanup:
        top = Path(tempfile.mkdtemp(prefix="mq-uses-")).resolve()
        cleanup.callback(shutil.rmtree, top, ignore_errors=True)
        place = Stage(root, story, top)
        cleanup.callback(place.end_processes)
        yield place
