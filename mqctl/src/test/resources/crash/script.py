"""Runs the steps of a generated program, one in each argument, in the folder $MQ_DATA. SimulatedRun does the same in memory."""
import itertools
import os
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


FORMS = {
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


def run(verb, a="", b="", c=""):
    match verb:
        case "read":
            values[a] = read(b)
        case "let":
            values[a] = FORMS[b]("".join(values.get(name, name + "\n") for name in c.split("+")))
        case "write":
            write(a, os.O_TRUNC, values[b])
        case "append":
            write(a, os.O_APPEND, values[b])
        case "overwrite":
            write(a, 0, values[b])
        case "sync":
            os.fsync(os.open(a, os.O_RDONLY))
        case "move":
            os.rename(a, os.path.join(b, os.path.basename(a)) if os.path.isdir(b) else b)
        case "rename":
            os.rename(a, b)
        case "link":
            os.link(a, b)
        case "symlink":
            os.symlink(a.replace("$", os.getcwd()), b)
        case "unlink":
            os.unlink(a)
        case "mkdir":
            os.mkdir(a, 0o755)
        case "rmdir":
            os.rmdir(a)
        case "listen":
            import socket

            port = socket.socket(socket.AF_UNIX)
            ports.append(port)
            port.bind("\0" + os.getcwd()[-100:])
            time.sleep(0.1)
        case "stop-unless":
            if b not in values[a]:
                sys.exit(0)
        case "print":
            os.write(1, a.encode() + b"\n")
        case "exit":
            sys.exit(int(a))


os.chdir(os.environ["MQ_DATA"])
for step in sys.argv[1:]:
    try:
        run(*step.removeprefix("-").split())
    except OSError as error:
        if not step.startswith("-"):
            sys.exit(str(error))
