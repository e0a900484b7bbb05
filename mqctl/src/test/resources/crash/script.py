"""Runs the steps of a generated program, one in each argument, in the folder $MQ_DATA.

SimulatedRun does the same in memory.
"""
import itertools
import os
import re
import sys
import time

values: dict[str, str] = {}
ports: list[object] = []


def read(path):
    with open(path, encoding="latin-1", newline="") as file:
        return file.read()


def pack(text):
    return "Z" + "".join(f"{len(list(same))} {line}\n" for line, same in itertools.groupby(text.split("\n")))[::-1]


def unpack(text):
    if not text.startswith("Z"):
        raise OSError("not packed")
    pairs = [line.partition(" ") for member in text[1:].split("Z") for line in member[::-1].split("\n")[:-1]]
    return "\n".join(line for count, _, line in pairs for _ in range(int(count)))


def convert(text):
    row = re.compile(r'\{"id":(\d+),"name":"(\w+)"}')
    if not re.fullmatch(r"\[,*]\n", row.sub("", text)):
        raise OSError("not a list of rows")
    return "".join(f"{number},{name}\n" for number, name in row.findall(text))


FORMS = {
    "convert": convert,
    "count": lambda text: f"migrated {len(text.splitlines())} rows\n",
    "copy": lambda text: text,
    "edit": lambda text: text + "one more line\n",
    "mend": lambda text: text.replace("old", "new"),
    "pack": pack,
    "unpack": unpack,
    "sum": lambda text: f"{sum(map(ord, text)):016d}\n",
    "head": lambda text: text[: len(text) // 2],
    "tail": lambda text: text[len(text) // 2 :],
    "journal": lambda text: text + "END",
    "stamp": lambda text: f"{text}{time.time_ns():020d}\n",
}


def write(path, flags, text):
    file, data = os.open(path, os.O_WRONLY | os.O_CREAT | flags, 0o644), text.encode("latin-1")
    while data:
        data = data[os.write(file, data) :]


def listen():
    import socket

    port = socket.socket(socket.AF_UNIX)
    ports.append(port)
    port.bind("\0" + os.getcwd()[-100:])
    time.sleep(0.1)


def let(name, form, parts=""):
    values[name] = FORMS[form]("".join(values.get(part, part + "\n") for part in parts.split("+")))


STEPS = {
    "read": lambda name, path: values.update({name: read(path)}),
    "let": let,
    "write": lambda path, name: write(path, os.O_TRUNC, values[name]),
    "overwrite": lambda path, name: write(path, 0, values[name]),
    "append": lambda path, name: write(path, os.O_APPEND, values[name]),
    "sync": lambda path: os.fsync(os.open(path, os.O_RDONLY)),
    "move": lambda old, new: os.rename(old, os.path.join(new, os.path.basename(old)) if os.path.isdir(new) else new),
    "rename": os.rename,
    "link": os.link,
    "symlink": lambda target, path: os.symlink(target.replace("$", os.getcwd()), path),
    "unlink": os.unlink,
    "mkdir": lambda path: os.mkdir(path, 0o755),
    "rmdir": os.rmdir,
    "listen": listen,
    "stop-unless": lambda name, word: word in values[name] or sys.exit(0),
    "print": lambda word: os.write(1, word.encode() + b"\n"),
    "exit": lambda code: sys.exit(int(code)),
}

os.chdir(os.environ["MQ_DATA"])
for step in sys.argv[1:]:
    verb, *words = step.removeprefix("-").split()
    try:
        STEPS[verb](*words)
    except OSError as error:
        if not step.startswith("-"):
            sys.exit(str(error))
