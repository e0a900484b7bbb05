# All nodes had been restarted in between: the program claims to keep its data, but does not.
name: forgets
nodes: 1
command: [python3, naive.py, "{config}", "{index}"]
ip_prefix: "http://"
keeps_data: true
