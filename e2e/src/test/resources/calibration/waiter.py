"""Waits for times of day again and again, and ends if waits end before their time.

One early wait proves nothing, because the clock may go back just after it. Five in a row do.
"""

import multiprocessing
import time

never = multiprocessing.Semaphore(0)  # Unlike the locks of threading, it waits by the wall clock.
early = 0
while early < 5:
    end = time.time() + 0.019
    never.acquire(timeout=0.02)
    early = early + 1 if time.time() < end else 0
