# One node at a time. If all were killed, each would wait for the one that was killed last.
duration: 28s
faults:
  - {at: 3s, kind: partition, nodes: n1 | n2 n3, for: 12s}
  - {at: 20s, kind: kill, nodes: n2, for: 3s}
