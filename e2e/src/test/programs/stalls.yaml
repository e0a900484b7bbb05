# STALLED, with the time.
name: stalls
nodes: 1
command: [python3, stalls.py, "{config}", "{index}"]
ip_prefix: "http://"
