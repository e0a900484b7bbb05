# cluster.yaml with five nodes, because the fault majority-ring needs at least four.
name: etcd
nodes: 5
sandbox: true
needs:
  etcd: run apt-get install etcd-server
  python3: run apt-get install python3
command:
  - etcd
  - --name={node}
  - --data-dir=data
  - --listen-client-urls=http://0.0.0.0:2379
  - --advertise-client-urls=http://{node}:2379
  - --listen-peer-urls=http://0.0.0.0:2380
  - --initial-advertise-peer-urls=http://{node}:2380
  - --initial-cluster={peers}
  - --initial-cluster-state={cluster_state}
port: 2379
peer: "{node}=http://{node}:2380"
members:
  remove: [python3, member.py, remove, "{node}", "{other.node}"]
  add: [python3, member.py, add, "{node}", "{other.node}"]
client: [python3, client.py]
keeps_data: true
workload: lin-kv
damage: data/member/wal/*.wal
