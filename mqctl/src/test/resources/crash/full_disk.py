"""Makes random calls on files with holes and reserved space, and prints how each ends on a full disk.

`prepare` makes the files in the current folder, and `calls` makes the calls. `real` does both on an ext4 of its own,
which it fills in between; that needs root.
"""
import contextlib
import errno
import os
import random
import sys

from random_program import PAGE, call

FILES = 200


def change(file, dice):
    at, length = dice.randrange(6) * PAGE, dice.randint(1, 3) * PAGE
    how = dice.choice(["write", "write", "grow", "allocate", "reserve"])
    if how == "reserve":  # If a write fails in a gap before reserved space, ext4 takes that space back for it.
        at = min(at, os.fstat(file).st_size)
    try:
        if how == "write":
            # With large folios, ext4 refuses the whole of a write of which other kernels take the start.
            result = "done" if os.pwrite(file, bytes([dice.randrange(2)]) * length, at) == length else "ENOSPC"
        elif how == "grow":
            result = os.ftruncate(file, os.fstat(file).st_size + length)
        else:
            result = call("fallocate", file, int(how == "reserve"), at, length)
    except OSError as error:
        result = errno.errorcode[error.errno]
    return f"{how} {length} at {at}: {result}"


def prepare():
    for number in range(FILES):
        with open(str(number), "wb") as file:
            for step in range(3):
                change(file.fileno(), random.Random(f"{number} {step}"))
    open("first", "wb").close()


def calls(fill=lambda: None):
    fill()
    with contextlib.suppress(OSError):  # In a crash test, this is the write that fills the disk.
        os.write(os.open("first", os.O_WRONLY), b"x")
    for number in range(FILES):
        with open(str(number), "r+b") as file:
            fill()  # A call may have freed a block of the file system's own.
            print(number, change(file.fileno(), random.Random(number)))


def real():
    import disks
    call("unshare", disks.CLONE_NEWNS)
    call("mount", None, "/", None, disks.MS_REC | disks.MS_PRIVATE, None)
    place = os.getcwd()
    call("mount", "/dev/" + disks.attach(disks.make_image("ext4"))[0], place, "ext4", 0, "nodelalloc")
    os.chdir(place)
    prepare()
    filler = os.open(place, os.O_WRONLY | os.O_TMPFILE)

    def fill():
        nonlocal filler
        while os.statvfs(place).f_bavail > 0:
            size = os.fstat(filler).st_size
            try:
                call("fallocate", filler, 0, size, PAGE)
            except OSError:
                # ext4 counts a freed block at once, but refuses to give it out until a moment after its next commit.
                call("syncfs", filler)
                # An inode holds four extents. A fifth needs a block for their index, so such a file can never take
                # the last free block, while an empty one always can. The old filler stays open, and keeps its blocks.
                if size > 0:
                    filler = os.open(place, os.O_WRONLY | os.O_TMPFILE)

    calls(fill)


{"prepare": prepare, "calls": calls, "real": real}[sys.argv[1]]()
