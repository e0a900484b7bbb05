# OK: refusals with status 200 are refusals.
name: refuses-with-200
nodes: 1
command: [python3, refuses-with-200.py, "{config}", "{index}"]
ip_prefix: "http://"
