# Each node leads a partition. This is long enough for the others to take over that of n1.
duration: 30s
faults:
  - {at: 8s, kind: isolate, nodes: n1, for: 15s}
