# One partition, and as many operations on a busy machine as on an idle one.
duration: 4m
until: acknowledged >= 20
faults:
  - {when: acknowledged >= 20, kind: partition, nodes: n0 | rest, until: acknowledged >= 40, for: 2m}
