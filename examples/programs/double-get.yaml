# No fault is needed: two overlapping gets take the same message.
name: double-get
nodes: 1
command: [python3, double-get.py, "{config}", "{index}"]
ip_prefix: "http://"
