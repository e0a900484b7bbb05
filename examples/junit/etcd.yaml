# Each node has a machine of its own, and tests reach its port 2379.
nodes: 3
sandbox: true
needs:
  etcd: run apt-get install etcd-server
command:
  - etcd
  - --name={node}
  - --listen-client-urls=http://{ip}:2379
  - --advertise-client-urls=http://{ip}:2379
  - --listen-peer-urls=http://{ip}:2380
  - --initial-advertise-peer-urls=http://{ip}:2380
  - --initial-cluster={peers}
peer: "{node}=http://{ip}:2380"
port: 2379
ready: http://{ip}:2379/health
keeps_data: true
