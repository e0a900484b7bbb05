# Three nodes of etcd. README.md says what to try.
name: etcd
nodes: 3
needs:
  etcd: run apt-get install etcd-server
  python3: run apt-get install python3
command:
  - etcd
  - --name={node}
  - --data-dir=data
  - --listen-client-urls=http://{ip}:{port}
  - --advertise-client-urls=http://{ip}:{port}
  - --listen-peer-urls=http://{ip}:{internal_port}
  - --initial-advertise-peer-urls=http://{ip}:{peer_port}
  - --initial-cluster={peers}
  - --initial-cluster-state={cluster_state}
# All nodes must know each other by the same addresses, so {peer_port} is the same for all of them.
peer: "{node}=http://{ip}:{peer_port}"
members:
  remove: [python3, member.py, remove, "{other.ip}:{other.port}", "http://{ip}:{peer_port}"]
  add: [python3, member.py, add, "{other.ip}:{other.port}", "http://{ip}:{peer_port}"]
client: [python3, client.py]
keeps_data: true
workload: lin-kv
damage: data/member/wal/*.wal
