# DUPLICATE, even in the final reads alone.
name: delivers-twice
nodes: 1
command: [python3, delivers-twice.py, "{config}", "{index}"]
ip_prefix: "http://"
