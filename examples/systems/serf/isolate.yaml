# Long enough for the agents to declare each other failed.
duration: 20s
faults:
  - {at: 2s, kind: isolate, nodes: n3, for: 12s}
