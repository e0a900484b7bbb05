# A primary is cut off from the other nodes, but not from its clients. The others replace it after about 20 seconds.
duration: 32s
faults:
  - {at: 2s, kind: isolate, nodes: n1, for: 29s}
