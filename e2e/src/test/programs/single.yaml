# OK: one node of the naive program has no peers to disagree with.
name: single
nodes: 1
command: [python3, naive.py, "{config}", "{index}"]
ip_prefix: "http://"
