# Three nodes of mqnode in a sandbox, where mqctl sees each of their packets and file calls:
#   mqctl chaos run -f examples/clusters/sandbox.yaml --faults kill,power-loss,partition,disk-fail,disk-full
nodes: 3
sandbox: true
disk_faults: strict
# Small, so that the nodes take snapshots, send them and delete segments of the log within seconds.
snapshots: {everyEntries: 100, segmentBytes: 8192}
