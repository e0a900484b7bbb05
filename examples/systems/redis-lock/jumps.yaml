# Each jump is longer than the expiry of a lock.
duration: 10s
faults:
  - {at: 1s, kind: clock-jump, nodes: n1, jumpMillis: 45000, for: 500ms}
  - {at: 2s, kind: clock-jump, nodes: n1, jumpMillis: 45000, for: 500ms}
  - {at: 3s, kind: clock-jump, nodes: n1, jumpMillis: 45000, for: 500ms}
  - {at: 4s, kind: clock-jump, nodes: n1, jumpMillis: 45000, for: 500ms}
  - {at: 5s, kind: clock-jump, nodes: n1, jumpMillis: 45000, for: 500ms}
  - {at: 6s, kind: clock-jump, nodes: n1, jumpMillis: 45000, for: 500ms}
  - {at: 7s, kind: clock-jump, nodes: n1, jumpMillis: 45000, for: 500ms}
  - {at: 8s, kind: clock-jump, nodes: n1, jumpMillis: 45000, for: 500ms}
