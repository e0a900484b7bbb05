"""All ways to read the wall clock of x86-64 and to wait for it. Runs within SupervisedPython."""

import ctypes
import errno
import os
import signal
import struct
import threading
import time

LIBC = ctypes.CDLL(None, use_errno=True)
LIBC.syscall.restype = LIBC.time.restype = ctypes.c_long
REAL_START = time.time() - time.monotonic()
ended = {}


def raw(number, *arguments):
    result = LIBC.syscall(*(ctypes.c_long(a) if isinstance(a, int) else a for a in (number, *arguments)))
    return -ctypes.get_errno() if result == -1 else result


def words(*values):
    return (ctypes.c_long * len(values))(*values)


def spec(*times):
    return words(*(part for each in times for part in divmod(int(each * 1e9), 10**9)))


def filled(call, unit, at=0):
    result = words(*[0] * 26)
    assert call(result) >= 0
    return result[at] + result[at + 1] / unit


READERS = {
    "clock_gettime": time.time,
    "coarse": lambda: time.clock_gettime(5),
    "gettimeofday": lambda: filled(lambda t: LIBC.gettimeofday(t, words(0)), 1e6),
    "time": lambda: LIBC.time(words(0)),
    "raw clock_gettime": lambda: filled(lambda t: raw(228, 0, t), 1e9),
    "raw gettimeofday": lambda: filled(lambda t: raw(96, t, 0), 1e6),
    "raw time": lambda: raw(201, 0),
    "adjtimex": lambda: int(filled(lambda t: raw(159, t), float("inf"), 9)),
    "tai": lambda: time.clock_gettime(11) - LEAP_SECONDS,
}
LEAP_SECONDS = round(time.clock_gettime(11) - time.time())


def expect_offset(seconds):
    for name, read in READERS.items():
        earliest = REAL_START + time.monotonic() + seconds - 3
        shown = read()
        assert earliest < shown < REAL_START + time.monotonic() + seconds + 3, (name, shown - earliest)


def futex(deadline):
    assert raw(202, words(0), 9 | 128 | 256, 0, spec(deadline), 0, -1) == -errno.ETIMEDOUT


def futex_waitv(deadline):
    word = words(0)
    result = raw(449, words(0, ctypes.addressof(word), 2 | 128), 1, 0, spec(deadline), 0)
    if result == -errno.ENOSYS:
        return futex(deadline)
    assert result == -errno.ETIMEDOUT


def futex_lock_pi(deadline):
    assert raw(202, words(os.getpid()), 6 | 128, 0, spec(deadline)) == -errno.ETIMEDOUT


def semaphore(deadline):
    assert LIBC.sem_timedwait(words(0, 0, 0, 0), spec(deadline)) == -1 and ctypes.get_errno() == errno.ETIMEDOUT


def nanosleep(deadline):
    assert LIBC.clock_nanosleep(0, 1, spec(deadline), None) == 0


def nanosleep_tai(deadline):
    assert LIBC.clock_nanosleep(11, 1, spec(deadline + LEAP_SECONDS), None) == 0


def message_queue(deadline):
    name = f"mq-test-{os.getpid()}-{threading.get_native_id()}".encode()
    queue = raw(240, name, os.O_CREAT | os.O_RDWR, 0o600, words(0, 1, 8, 0, 0, 0, 0, 0))
    raw(241, name)
    assert raw(243, queue, words(0), 8, 0, spec(deadline)) == -errno.ETIMEDOUT


def set_timerfd(deadline, period=0):
    timer = raw(283, 0, 0)
    assert raw(286, timer, 1, spec(period, deadline), spec(0, 0)) == 0
    return timer


def expiries(timer):
    return struct.unpack("q", os.read(timer, 8))[0]


def timerfd(deadline):
    timer = set_timerfd(deadline)
    os.dup(timer)  # It must move once, although it is open twice.
    assert expiries(timer) == 1


def set_posix_timer(deadline):
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    timer = words(0)
    assert raw(222, 0, 0, timer) == 0 and raw(223, timer[0], 1, spec(0, deadline), 0) == 0


WAITS = [futex, futex_waitv, futex_lock_pi, semaphore, nanosleep, nanosleep_tai, message_queue, timerfd]


def begin_waits(seconds):
    """Notes for each wait how late it has ended, by the clock that the program sees."""

    def run(wait, deadline):
        try:
            wait(deadline)
            ended[wait.__name__] = time.time() - deadline
        except AssertionError:
            ended[wait.__name__] = float("-inf")

    ended.clear()
    threads = [threading.Thread(target=run, args=(wait, time.time() + seconds), daemon=True) for wait in WAITS]
    for thread in threads:
        thread.start()
    for thread in threads:
        while thread.is_alive() and not sleeps_in_its_wait(thread):
            time.sleep(0.01)


def sleeps_in_its_wait(thread):
    """Python's own locks are futexes too, but not on the wall clock."""
    try:
        with open(f"/proc/self/task/{thread.native_id}/syscall") as file:
            call = file.read().split()
    except OSError:
        return True
    is_timed_futex = call[0] == "202" and call[2] in ("0x189", "0x86") and call[4] != "0x0"
    return is_timed_futex or call[0] in ("0", "230", "243", "449")


def expect_none_early():
    assert all(late >= 0 for late in ended.values()), ended


def expect_all_ended():
    """The limit is far below the jumps of the tests, and far above what a busy machine adds."""
    limit = time.monotonic() + 30
    while len(ended) < len(WAITS):
        assert time.monotonic() < limit, ended
        time.sleep(0.01)
    expect_none_early()
