# Three nodes of naive.py, a program with deliberate bugs.
#
#   mqctl cluster up -f examples/programs/naive.yaml
#   mqctl --cluster naive partition "n1 | n2 n3"
name: naive
nodes: 3

# Started once for each node, in a folder of its own. To be filled in: {config}, {index} (from 0),
# {port}, {internal_port} and {data}. Files named here are looked for beside this one.
command: [python3, naive.py, "{config}", "{index}"]

# Where its nodes reach each other: port, internal_port or both. Each node's configuration names, in
# place of the others' own ports, those of the proxies that lead there, which is how faults get in.
peers_dial: internal_port

# What the program wants before each address in its configuration.
ip_prefix: "http://"
