duration: 30s
linger: 1s
faults:
  - {kind: kill, nodes: n1, before: rename bob.tmp}
