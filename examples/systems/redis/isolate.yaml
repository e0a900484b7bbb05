# The primary is cut off from the other nodes, but not from its clients.
duration: 22s
faults:
  - {at: 7s, kind: isolate, nodes: leader, for: 9s}
