# OK: an empty topic may be answered with any status.
name: empty-as-400
nodes: 1
command: [python3, empty-as-400.py, "{config}", "{index}"]
ip_prefix: "http://"
