# The old leader never stepped down.
name: stale-leader
nodes: 3
command: [python3, stale-leader.py, "{config}", "{index}"]
ip_prefix: "http://"
