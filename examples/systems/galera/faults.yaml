# One node at a time: a cluster that has lost its majority waits for its operator.
duration: 30s
faults:
  - {at: 2s, kind: partition, nodes: n1 | n2 n3, for: 10s}
  - {at: 24s, kind: kill, nodes: n2, for: 4s}
