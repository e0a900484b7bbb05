# A file from before the sandbox, which must keep working. With the default election timeout of 1 s, a busy machine may
# cost etcd its leader before a fault does.
name: etcd
nodes: 3
needs:
  etcd: run apt-get install etcd-server
  python3: run apt-get install python3
command:
  - etcd
  - --election-timeout=3000
  - --name={node}
  - --data-dir=data
  - --listen-client-urls=http://{ip}:{port}
  - --advertise-client-urls=http://{ip}:{port}
  - --listen-peer-urls=http://{ip}:{internal_port}
  - --initial-advertise-peer-urls=http://{ip}:{peer_port}
  - --initial-cluster={peers}
# All nodes must know each other by the same addresses, so {peer_port} is the same for all of them.
peer: "{node}=http://{ip}:{peer_port}"
client: [python3, ../../../../../../../../examples/systems/etcd/client.py]
keeps_data: true
workload: lin-kv
damage: data/member/wal/*.wal
