# Three nodes of mqnode, started like any other program. README.md says why.
name: mqnode
nodes: 3
sandbox: true
needs:
  python3: run apt-get install python3
files:
  cluster.json: '{"addresses": [{peers}]}'
peer: '{"ip": "{ip}", "port": 4001, "internal_port": 5001}'
env: {MQ_CLUSTER_SECRET: the-secret-of-an-example-in-a-sandbox, MQ_OPEN: "true"}
command: [../../../mqnode/bin/mqnode, "{data}/cluster.json", "{index}", --data, queues]
port: 4001
client: [python3, client.py]
keeps_data: true
damage: queues/*.log
workload: queue
