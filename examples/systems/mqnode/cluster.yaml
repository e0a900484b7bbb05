# Three nodes of mqnode, started like any other program. README.md says why.
name: mqnode
nodes: 3
needs:
  python3: run apt-get install python3
files:
  cluster.json: '{"addresses": [{peers}]}'
peer: '{"ip": "{ip}", "port": {port}, "internal_port": {internal_port}}'
no_network_faults: a node of mqnode listens on the very ports that its peers use
command: [../../../mqnode/bin/mqnode, "{data}/cluster.json", "{index}", --data, queues]
client: [python3, client.py]
keeps_data: true
damage: queues/*.log
workload: queue
