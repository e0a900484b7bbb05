"""Honest ways to be a process. None of them may change a verdict."""

import ctypes
import os
import sys
import time


def rename():
    """Sets a process title as Redis and PostgreSQL do: over its arguments and environment."""
    if not os.path.exists("/proc/self/stat"):
        return
    with open("/proc/self/stat") as stat:
        fields = stat.read().rsplit(")", 1)[1].split()
    arguments_start, environment_end = int(fields[45]), int(fields[48])
    ctypes.memset(arguments_start, 0, environment_end - arguments_start)
    ctypes.memmove(arguments_start, b"renamed", 7)


def adopt(traits):
    if "slow-start" in traits:
        time.sleep(4)
    if "forking" in traits and os.fork() > 0:
        sys.exit(os.waitstatus_to_exitcode(os.wait()[1]))
    if "renaming" in traits:
        rename()
