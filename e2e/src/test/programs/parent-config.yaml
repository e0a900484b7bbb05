# Partitions take effect, and the naive program loses messages.
name: parent-config
nodes: 3
command: [python3, parent-config.py, "{config}", "{index}"]
ip_prefix: "http://"
