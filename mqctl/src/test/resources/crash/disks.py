"""Runs random programs on a real file system, and reports what copies of its image hold.

disks.py KIND FOLDER reads lines with a seed, and answers each with a line of JSON. It needs root. Its mounts exist
only in a mount namespace of its own, its images are in memory, and its loop devices detach when their last user is
gone. So the kernel removes all of it when this process ends, however that happens.
"""
import contextlib
import errno
import fcntl
import itertools
import json
import os
import random
import stat
import struct
import subprocess
import sys
import time

import random_program
from random_program import PAGE, call, walk

MKFS = {
    "ext4": (32, ["mkfs.ext4", "-q", "-b4096", "-m0", "-I256", "-Elazy_itable_init=0,lazy_journal_init=0"]),
    "xfs": (300, ["mkfs.xfs", "-q"]),
    "btrfs": (128, ["mkfs.btrfs", "-q"]),
    "outer": (512, ["mkfs.ext4", "-q", "-b4096", "-O^has_journal", "-N16"]),
}
CLONE_NEWNS, MS_REC, MS_PRIVATE = 0x20000, 0x4000, 0x40000
LOOP_CTL_GET_FREE, LOOP_CONFIGURE, LO_FLAGS_AUTOCLEAR = 0x4C82, 0x4C0A, 4
FS_IOC_GETFLAGS, FS_IOC_SETFLAGS, FS_IMMUTABLE_FL = 0x80086601, 0x40086602, 0x10
BTRFS_IOC_START_SYNC, BTRFS_IOC_WAIT_SYNC = 0x80089418, 0x40089416
CHUNK = 16 * PAGE


@contextlib.contextmanager
def closing(descriptor):
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def copy(source, target):
    """Copies the parts of an image that are not zero."""
    os.ftruncate(target, os.fstat(source).st_size)
    offset = 0
    while True:
        try:
            offset = os.lseek(source, offset, os.SEEK_DATA)
        except OSError:
            return target
        end = os.lseek(source, offset, os.SEEK_HOLE)
        for start in range(offset, end, CHUNK):
            data = os.pread(source, min(CHUNK, end - start), start)
            if data != bytes(len(data)):
                os.pwrite(target, data, start)
        offset = end


def new_image():
    return os.memfd_create(f"disks-{os.getpid()}-image")


def make_image(kind):
    megabytes, command = MKFS[kind]
    image = new_image()
    os.ftruncate(image, megabytes << 20)
    subprocess.run([*command, f"/proc/self/fd/{image}"], pass_fds=[image], check=True, stdout=subprocess.DEVNULL)
    return image


def attach(image):
    """Returns the name and a descriptor of a loop device that was free."""
    while True:
        with closing(os.open("/dev/loop-control", os.O_RDWR)) as control:
            name = f"loop{fcntl.ioctl(control, LOOP_CTL_GET_FREE)}"
        device = os.open("/dev/" + name, os.O_RDWR)
        try:
            fcntl.ioctl(device, LOOP_CONFIGURE, struct.pack("II52xI240x", image, 0, LO_FLAGS_AUTOCLEAR))
            return name, device
        except OSError as error:
            os.close(device)
            if error.errno != errno.EBUSY:  # Another process was faster.
                raise


@contextlib.contextmanager
def mounted(kind, image, place):
    name, device = attach(image)
    with closing(device):
        call("mount", "/dev/" + name, place, kind, 0, None)
    try:
        yield name
    finally:
        os.chdir("/")
        call("umount", place)


def read_folder():
    """Describes each entry of the current folder. The contents of a file are runs of equal bytes."""
    entries = []
    for path in walk():
        status = os.lstat(path)
        entry = {"path": path, "inode": status.st_ino, "mode": stat.S_IMODE(status.st_mode)}
        if stat.S_ISLNK(status.st_mode):
            entry["target"] = os.readlink(path)
        elif stat.S_ISREG(status.st_mode):
            with open(path, "rb") as file:
                entry["runs"] = [{"byte": byte, "count": len(list(run))}
                                 for byte, run in itertools.groupby(file.read())]
        entries.append(entry)
    return entries


class Run:
    """One program on a mounted image, with what the kernel may do behind its back, and at most one failure."""

    def __init__(self, kind, seed, image, device):
        self.kind, self.image, self.device = kind, image, device
        self.random = random.Random(f"disk {seed}")
        self.steps = self.random.randint(6, 24)
        self.failure = self.random.choice([None] * 4 + ["ENOSPC", "EIO"])
        self.first_to_fail = self.random.randint(1, self.steps // 2)
        self.busy = self.random.choice([0, 0, 0.2, 0.5])
        self.is_dead = False
        self.answer = {"lines": [], "background": [], "fullAt": 0, "stored": 0, "failedAt": 0, "crashes": []}

    def run(self, seed):
        """Returns the steps after which the image was copied, with the copies."""
        program = random_program.Program(self.kind, seed, self)
        copies = []
        try:
            for step in range(1, self.steps + 1):
                line = program.step()
                self.answer["lines"].append(line)
                if not self.is_dead and self.random.random() < self.busy:
                    self.answer["background"].append(f"after {step}: {self.work_in_background()}")
                chance = 0.6 if "sync" in line.lower() else 0.05
                if step == self.steps or self.is_dead or self.random.random() < chance:
                    copies.append((step, self.cut_power()))
                if self.is_dead:
                    break
        finally:
            program.close()
        return copies

    def requests(self):
        """Returns how many writes and discards the device has done, and how many requests are under way."""
        with open(f"/sys/block/{self.device}/stat") as file:
            numbers = file.read().split()
        return numbers[4], numbers[11], int(numbers[8])

    def cut_power(self):
        """Copies the image. A copy during which the kernel wrote shows no single moment, and does not count."""
        while True:
            before = self.requests()
            if before[-1] == 0:
                image = copy(self.image, new_image())
                if self.requests() == before:
                    return image
                os.close(image)
            time.sleep(0.001)

    def work_in_background(self):
        """Writes some pages back, or commits the journal, as the kernel does every few seconds."""
        files = [path for path in walk() if stat.S_ISREG(os.lstat(path).st_mode)]
        if files and self.random.random() < 0.6:
            path = max(self.random.choices(files, k=4), key=lambda each: os.stat(each).st_ctime_ns)
            with closing(os.open(path, os.O_RDONLY)) as file:
                start = self.random.choice([0, self.random.randint(0, os.fstat(file).st_size) // PAGE * PAGE])
                length = self.random.choice([0, PAGE, 2 * PAGE])
                # Waiting for the end of the write would take the report of a failed one away from the program.
                call("sync_file_range", file, start, length, 2)
                while self.requests()[-1]:
                    time.sleep(0.001)
            return f"write back {length or 'all'} of {path} at {start}"
        with closing(os.open("../commit", os.O_WRONLY | os.O_CREAT)) as file:
            if self.kind == "btrfs":
                fcntl.ioctl(file, BTRFS_IOC_WAIT_SYNC, fcntl.ioctl(file, BTRFS_IOC_START_SYNC, bytes(8)))
            else:
                os.fchmod(file, 0o600)
                os.fsync(file)
        return "commit"

    def is_due(self, failure, step):
        return self.failure == failure and step >= self.first_to_fail

    def write(self, step, data, write):
        if not self.is_due("ENOSPC", step):
            return write(data)
        self.failure = None
        with closing(os.open("..", os.O_WRONLY | os.O_TMPFILE)) as filler:
            for size in (1 << bits for bits in range(28, 11, -1)):
                with contextlib.suppress(OSError):
                    while True:
                        call("fallocate", filler, 0, os.fstat(filler).st_size, size)
            self.answer["fullAt"] = step
            self.answer["stored"] = write(data)
        self.answer["isShort"] = self.answer["stored"] < len(data)
        return self.answer["stored"]

    def sync(self, step, sync):
        """Lets the device fail all writes: ext4, on which the image lies, refuses them for an immutable file."""
        if not self.is_due("EIO", step):
            return sync()
        flags = fcntl.ioctl(self.image, FS_IOC_GETFLAGS, bytes(8))
        fcntl.ioctl(self.image, FS_IOC_SETFLAGS, struct.pack("q", struct.unpack("q", flags)[0] | FS_IMMUTABLE_FL))
        try:
            sync()
        except OSError as error:
            self.failure = None
            self.answer["failedAt"] = step
            raise OSError(errno.EIO, "sync") from error
        finally:
            fcntl.ioctl(self.image, FS_IOC_SETFLAGS, flags)
            try:
                os.close(os.open("..", os.O_WRONLY | os.O_TMPFILE))
            except OSError:
                self.is_dead = True  # A file system that cannot write its journal refuses all further changes.


def answer(kind, seed, pristine, top):
    path = f"{top}/outer/disks-{os.getpid()}-image"
    with closing(os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL)) as image:
        os.unlink(path)
        with mounted(kind, copy(pristine, image), top + "/disk") as device:
            os.chdir(top + "/disk/data")
            read_folder()  # ext4 takes an inode that it has just read for one with uncommitted changes.
            call("syncfs", image)  # Otherwise the first sync of the program would write the whole image.
            run = Run(kind, seed, image, device)
            copies = run.run(seed)
    for step, image in copies:
        with closing(image), mounted(kind, image, top + "/disk"):
            os.chdir(top + "/disk/data")
            run.answer["crashes"].append({"step": step, "entries": read_folder()})
    return run.answer


def main(kind, top):
    call("unshare", CLONE_NEWNS)
    call("mount", None, "/", None, MS_REC | MS_PRIVATE, None)
    os.mkdir(top + "/disk")
    os.mkdir(top + "/outer")
    with closing(make_image(kind)) as image:
        with mounted(kind, image, top + "/disk"):
            random_program.prepare(top + "/disk/data")
            os.chdir(top + "/disk/data")
            start = read_folder()
        pristine = copy(image, new_image())
    with mounted("ext4", make_image("outer"), top + "/outer"):
        print(json.dumps({"python": sys.executable, "entries": start}), flush=True)
        for line in sys.stdin:
            print(json.dumps(answer(kind, int(line), pristine, top)), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
