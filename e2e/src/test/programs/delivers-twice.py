"""Delivers each message twice, so its bug shows without a fault or a race."""

import naive


class Node(naive.Node):
    def apply(self, change):
        if change["do"] == "put":
            super().apply(change)
        return super().apply(change)


naive.main(node=Node)
