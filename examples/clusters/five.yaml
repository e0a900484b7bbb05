# Five nodes, which survive the loss of two, with what is set most often.
name: five

# A number, or a list with the fields ip, port and internal_port, each of which may be left out:
# port serves clients, internal_port serves the other nodes and administration.
nodes:
  - ip: 127.0.0.1
  - ip: 127.0.0.1
  - ip: 127.0.0.1
  - ip: 127.0.0.1
  - ip: 127.0.0.1

# How soon the others notice that a leader has gone silent. These are the defaults.
timing:
  tickMillis: 10
  heartbeatMillis: 50
  electionMinMillis: 300
  electionMaxMillis: 600

# When a node keeps its log as a snapshot and shortens it: as soon as one of the two is reached since
# the last snapshot. These are the defaults.
snapshots:
  everyBytes: 33554432
  everyEntries: 250000

# The largest heap of each node, and more flags for its JVM.
heap: 512m
jvm_options:
  - -XX:+HeapDumpOnOutOfMemoryError
