"""A leader that never steps down, so that two lead after a partition."""

import naive


class Node(naive.Node):
    def lead_or_follow(self, leads):
        super().lead_or_follow(leads or self.leads)


naive.main(node=Node)
