"""A seeded random program that works on the current folder with every call that the recorder follows.

random_program.py KIND SEED STEPS FULL_AT STORED prints one line after each step. It leaves out the calls that the file
system KIND lacks, and the write of step FULL_AT stores only so many bytes, as it did on a full disk. A seed gives the
same steps wherever the calls have the same results.
"""
import ctypes
import errno
import mmap
import os
import random
import struct
import sys

PAGE = 4096
HERE = -100  # AT_FDCWD
LIBC = ctypes.CDLL(None, use_errno=True)
LIBC.mmap.restype = LIBC.mremap.restype = ctypes.c_long
NUMBERS = {"openat2": 437, "fchmodat2": 452, **({"open": 2} if os.uname().machine == "x86_64" else {})}
FALLOCATE = {"allocate": 0, "reserve": 1, "punch": 3, "collapse": 8, "zero": 16, "zero-within": 17, "insert": 32}
FILES = {"a": 3 * PAGE, "b": 5000, "d/a": 100, "d/b": 6 * PAGE, "d/e/a": 2 * PAGE}


def prepare(folder):
    """Makes the folder that every program starts with."""
    os.umask(0o22)
    os.makedirs(folder + "/d/e")
    os.mkdir(folder + "/e")
    for number, (name, size) in enumerate(FILES.items()):
        with open(f"{folder}/{name}", "wb") as file:
            file.write(b"".join(bytes([200 + 8 * number + page]) * PAGE for page in range(8))[:size])


def call(name, *arguments):
    """Calls the C library, or the kernel where the library has no such function or would choose another."""
    words = [each.encode() if isinstance(each, str) else ctypes.c_long(each) if isinstance(each, int) else each
             for each in arguments]
    result = LIBC.syscall(NUMBERS[name], *words) if name in NUMBERS else getattr(LIBC, name)(*words)
    if result == -1:
        raise OSError(ctypes.get_errno(), name)
    return result


def walk(folder="."):
    for name in sorted(os.listdir(folder)):
        path = os.path.normpath(os.path.join(folder, name))
        yield path
        if os.path.isdir(path) and not os.path.islink(path):
            yield from walk(path)


class Disk:
    """The disk below the folder. This one lets a write store as little as it did on a real disk."""

    def __init__(self, full_at, stored):
        self.full_at, self.stored = full_at, stored

    def write(self, step, data, write):
        if step == self.full_at and self.stored == 0:
            raise OSError(errno.ENOSPC, "write")
        return write(data[:self.stored] if step == self.full_at else data)

    def sync(self, step, sync):
        sync()


class Program:

    def __init__(self, kind, seed, disk):
        os.umask(0o22)
        self.random = random.Random(seed)
        self.pick = self.random.choice
        self.disk = disk
        self.modes = [mode for mode in FALLOCATE if kind != "btrfs" or mode not in ("collapse", "insert")]
        self.number = 0
        self.text = ""
        self.opened = []
        self.kept = []
        self.recent = []
        # Each program leaves out some kinds of steps, so that the others meet each other more often.
        kinds = [(self.create, 3), (self.write, 7), (self.copy, 1), (self.store, 1), (self.truncate, 2),
                 (self.fallocate, 2), (self.reflink, 1), (self.rename, 4), (self.link, 1), (self.unlink, 2),
                 (self.mkdir, 1), (self.rmdir, 1), (self.symlink, 1), (self.chmod, 1)]
        kinds = self.random.sample(kinds, self.random.randint(3, len(kinds)))
        self.kinds = [each for each, weight in kinds for _ in range(weight)]
        self.kinds += [self.sync] * (len(self.kinds) // 3)

    def step(self):
        """Makes the calls of one step, and returns a line that says what they were and how they ended."""
        self.number += 1
        self.text = "nothing"
        paths = [path for path in walk() if not os.path.islink(path)]
        self.files = [path for path in paths if os.path.isfile(path)]
        self.directories = ["."] + [path for path in paths if os.path.isdir(path)]
        try:
            self.pick(self.kinds if self.files else [self.create])()
        except OSError as error:
            # For a directory that is not empty, XFS has the one code and ext4 the other.
            self.text += " fails with " + errno.errorcode[error.errno].replace("ENOTEMPTY", "EEXIST")
        while self.opened:
            os.close(self.opened.pop())
        return f"{self.number} {' '.join(self.text.split())}"

    def close(self):
        for _, descriptor in self.kept:
            os.close(descriptor)

    def say(self, *words):
        self.text = " ".join(str(word) for word in words)

    def prefer_recent(self, paths):
        recent = [path for path in self.recent[-3:] if path in paths]
        return self.use(self.pick(recent if recent and self.random.random() < 0.7 else paths))

    def use(self, path):
        self.recent.append(path)
        return path

    def file(self):
        return self.prefer_recent(self.files)

    def new_name(self, names="abc"):
        near = [os.path.dirname(path) for path in self.recent[-1:] if os.path.dirname(path) in self.directories]
        return self.use(os.path.normpath(os.path.join(self.pick(near * 3 + self.directories), self.pick(names))))

    def open(self, path, flags=os.O_RDWR):
        self.opened.append(os.open(path, flags, 0o644))
        return self.opened[-1]

    def open_file(self):
        """Returns a name and a descriptor. Some descriptors stay open, also while their files lose their names."""
        if self.kept and self.random.random() < 0.3:
            return self.pick(self.kept)
        path = self.file()
        descriptor = self.open(path)
        if self.random.random() < 0.2:
            self.kept.append((f"{path}@{self.number}", self.opened.pop()))
        return path, descriptor

    def reopen(self, descriptor, flags=0):
        """Returns a new descriptor of the same file, to which no earlier failed sync is reported."""
        return self.open(f"/proc/self/fd/{descriptor}", os.O_RDWR | flags)

    def data(self, length):
        return bytes([0 if self.random.random() < 0.1 else self.number]) * length

    def length(self):
        return self.pick([1, 100, 700, PAGE, PAGE, 5000, 2 * PAGE, 13000])

    def offset(self, descriptor):
        size = os.fstat(descriptor).st_size
        inside = self.random.randint(0, size)
        return self.pick([0, size, size, size, inside, inside // PAGE * PAGE, size + self.length()])

    def create(self):
        how, path = self.pick(["open", "creat", "openat", "openat2", "O_TMPFILE"]), self.new_name()
        flags = os.O_WRONLY | os.O_CREAT | self.pick([0, os.O_TRUNC, os.O_EXCL])
        self.say(how, path, oct(flags))
        if how == "O_TMPFILE":
            descriptor = self.open(os.path.dirname(path) or ".", os.O_WRONLY | os.O_TMPFILE)
            os.write(descriptor, self.data(self.length()))
            if self.random.random() < 0.5:
                self.text += " and fsync"
                os.fsync(descriptor)
            call("linkat", HERE, f"/proc/self/fd/{descriptor}", HERE, path, 0x400)
        else:
            self.opened.append(call(how, *{
                "open": (path, flags, 0o644), "creat": (path, 0o644), "openat": (HERE, path, flags, 0o644),
                "openat2": (HERE, path, struct.pack("QQQ", flags, 0o644, 0), 24)}[how]))

    def write(self):
        flag = self.pick([""] * 8 + ["O_APPEND", "O_DSYNC", "O_SYNC", "O_DIRECT", "RWF_DSYNC", "RWF_SYNC"])
        how = "pwritev2" if "RWF" in flag else self.pick(["write", "pwrite64", "writev", "pwritev", "pwritev2"])
        path, descriptor = self.open_file()
        offset, data = self.offset(descriptor), self.data(self.length())
        if flag:
            descriptor = self.reopen(descriptor, getattr(os, flag) if flag.startswith("O_") else 0)
        if flag == "O_DIRECT":
            offset, data = offset // PAGE * PAGE, data[:1] * -(-len(data) // PAGE) * PAGE
        self.say(how, path, len(data), "of", data[0], "at", offset, flag)

        def write(part):
            aligned = (ctypes.c_char * len(part)).from_buffer(mmap.mmap(-1, len(part)))
            aligned.raw = part
            vector = struct.pack("QQ", ctypes.addressof(aligned), len(part))
            os.lseek(descriptor, offset, os.SEEK_SET)
            return call(how, descriptor, *{
                "write": (aligned, len(part)), "pwrite64": (aligned, len(part), offset), "writev": (vector, 1),
                "pwritev": (vector, 1, offset),
                "pwritev2": (vector, 1, offset, getattr(os, flag) if "RWF" in flag else 0)}[how])

        self.text += f" = {self.disk.write(self.number, data, write)}"

    def copy(self):
        how = self.pick(["sendfile", "splice", "copy_file_range"])
        path, descriptor = self.open_file()
        offset, data = self.offset(descriptor), self.data(self.length())
        self.say(how, path, len(data), "of", data[0], "at", offset)
        if how == "splice":
            self.opened += os.pipe()
            source, sink = self.opened[-2:]
        else:
            source = sink = self.open(".", os.O_RDWR | os.O_TMPFILE)
        os.write(sink, data)
        os.lseek(descriptor, offset, os.SEEK_SET)
        if how == "splice":
            call(how, source, 0, descriptor, 0, 65536, 0)
        elif how == "sendfile":
            os.sendfile(descriptor, source, 0, 65536)
        else:
            os.lseek(source, 0, os.SEEK_SET)
            while os.copy_file_range(source, descriptor, 65536):  # With reflinks, it first clones the whole blocks.
                pass

    def store(self):
        how = self.pick(["mmap", "mprotect", "pkey_mprotect", "mremap", "remap_file_pages"])
        path, descriptor = self.open_file()
        size = os.fstat(descriptor).st_size
        if size == 0:
            return
        start = self.random.randrange(size)
        data = bytes([self.number]) * min(self.length(), size - start)
        synced = self.pick([None, 0, start // PAGE * PAGE, (start + len(data) - 1) // PAGE * PAGE])
        self.say(how, path, len(data), "at", start, *([] if synced is None else ["and msync of the page at", synced]))
        protection = 1 if "protect" in how else 3
        address = call("mmap", 0, PAGE if how == "mremap" else size, protection, 1, self.reopen(descriptor), 0)
        if "protect" in how:
            call(how, address, size, 3, -1)
        elif how == "mremap":
            address = call(how, address, PAGE, size, 1)
        elif how == "remap_file_pages":
            call(how, address, PAGE, 0, 0, 0)
        ctypes.memmove(address + start, data, len(data))
        if synced is not None:
            call("msync", address + synced, PAGE, 4)
        call("munmap", address, size)

    def truncate(self):
        how = self.pick(["truncate", "ftruncate"])
        path, descriptor = (self.file(), None) if how == "truncate" else self.open_file()
        old = os.stat(descriptor or path).st_size
        size = self.pick([0, self.random.randint(0, old), old // PAGE // 2 * PAGE, old + self.length()])
        self.say(how, path, "from", old, "to", size)
        call(how, descriptor or path, size)

    def fallocate(self):
        how = self.pick(self.modes)
        path, descriptor = self.open_file()
        offset, length = self.offset(descriptor), self.length()
        if how not in ("allocate", "reserve"):
            offset = self.random.randint(0, os.fstat(descriptor).st_size)
        if self.random.random() < (0.9 if how in ("collapse", "insert") else 0.5):
            offset, length = offset // PAGE * PAGE, self.pick([PAGE, 2 * PAGE])
        self.say("fallocate", how, path, length, "at", offset)
        call("fallocate", descriptor, FALLOCATE[how], offset, length)

    def reflink(self):
        source = self.pick(self.files)
        path, descriptor = self.open_file()
        if self.random.random() < 0.5:
            self.say("ioctl FICLONE", source, "to", path)
            call("ioctl", descriptor, 0x40049409, self.open(source))
        else:
            start, length, offset = (self.random.randrange(3) * PAGE for _ in range(3))
            self.say("ioctl FICLONERANGE", source, length, "at", start, "to", path, "at", offset)
            call("ioctl", descriptor, 0x4020940D, struct.pack("qQQQ", self.open(source), start, length, offset))

    def rename(self):
        how, flags = self.pick([("rename", 0), ("renameat", 0)] * 3 + [("renameat2", 1), ("renameat2", 2)])
        if self.directories[1:] and self.random.random() < 0.25:
            source, target = self.prefer_recent(self.directories[1:]), self.new_name("def")
        else:
            source, target = self.file(), self.new_name()
        self.say(how, source, "to", target, ["", "NOREPLACE", "EXCHANGE"][flags])
        call(how, *((source, target) if how == "rename" else (HERE, source, HERE, target, flags)))

    def link(self):
        how, source, target = self.pick(["link", "linkat"]), self.file(), self.new_name()
        self.say(how, source, "to", target)
        call(how, *((source, target) if how == "link" else (HERE, source, HERE, target, 0)))

    def unlink(self):
        how = self.pick(["unlink", "unlinkat"])
        path = self.prefer_recent([path for path in walk() if path not in self.directories])
        self.say(how, path)
        call(how, *((path,) if how == "unlink" else (HERE, path, 0)))

    def mkdir(self):
        how, path = self.pick(["mkdir", "mkdirat"]), self.new_name("def")
        self.say(how, path)
        call(how, *((path, 0o755) if how == "mkdir" else (HERE, path, 0o755)))

    def rmdir(self):
        empty = [path for path in self.directories[1:] if not os.listdir(path)]
        how, path = self.pick(["rmdir", "unlinkat"]), self.use(self.pick(empty * 5 + ["d"]))
        self.say(how, path, "as a directory")
        call(how, *((path,) if how == "rmdir" else (HERE, path, 0x200)))

    def symlink(self):
        how, path = self.pick(["symlink", "symlinkat"]), self.new_name("st")
        self.say(how, path)
        call(how, f"target{self.number}", *((path,) if how == "symlink" else (HERE, path)))

    def chmod(self):
        how = self.pick(["chmod", "fchmod", "fchmodat", "fchmodat2", "setxattr", "lsetxattr", "fsetxattr"])
        path, others = self.prefer_recent(self.files * 2 + self.directories[1:]), self.random.randrange(8)
        mode, target = 0o750 + others, self.open(path, os.O_RDONLY) if how in ("fchmod", "fsetxattr") else path
        self.say(how, path, oct(mode))
        if "xattr" in how:
            acl = struct.pack("<I" + 3 * "HHi", 2, 1, 7, -1, 4, 5, -1, 32, others, -1)
            call(how, target, "system.posix_acl_access", acl, len(acl), 0)
        else:
            call(how, *((HERE, path, mode, 0) if "at" in how else (target, mode)))

    def sync(self):
        how = self.pick(["fsync"] * 100 + ["fdatasync"] * 70 + ["syncfs"] * 3 + ["sync"])
        if self.random.random() < 0.3:
            near = [os.path.dirname(path) or "." for path in self.recent[-2:]]
            path = self.pick([path for path in near * 2 if path in self.directories] + self.directories)
            descriptor = self.open(path, os.O_RDONLY)
        else:
            path, descriptor = self.open_file()
        self.say(how, path)
        if how == "sync":
            os.sync()
        elif how == "syncfs":
            call(how, descriptor)
        else:
            self.disk.sync(self.number, lambda: call(how, descriptor))


if __name__ == "__main__":
    program = Program(sys.argv[1], int(sys.argv[2]), Disk(int(sys.argv[4]), int(sys.argv[5])))
    for _ in range(int(sys.argv[3])):
        os.write(1, (program.step() + "\n").encode())
