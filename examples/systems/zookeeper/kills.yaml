# A stale node catches up, becomes the leader, and brings another stale node up to date. At most two of
# five nodes are down at once. n5 wins the last election, because ties are won by the highest number.
duration: 46s
faults:
  - {at: 8s, kind: kill, nodes: n1, for: 28s}
  - {at: 10s, kind: kill, nodes: n5, for: 8s}
  - {at: 28s, kind: kill, nodes: leader, for: 5s}
