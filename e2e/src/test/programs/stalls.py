"""Stops answering after 300 operations: one of them never gives the lock back."""

import time

import naive


class Node(naive.Node):
    operations = 0

    def apply(self, change):
        self.operations += 1
        if self.operations == 300:
            with self.lock:
                time.sleep(1_000_000)
        return super().apply(change)


naive.main(node=Node)
