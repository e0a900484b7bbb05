# All nodes lose their power twice. The slow disks before that widen the gap between a write and its fsync.
duration: 12s
faults:
  - {at: 2s, kind: disk-slow, nodes: all, delayMillis: 1000, for: 2s}
  - {at: 3s, kind: power-loss, nodes: all, for: 500ms}
  - {at: 9s, kind: power-loss, nodes: all, for: 500ms}
