# Three nodes of NATS with JetStream, on the proxies instead of in a sandbox. README.md says what to try.
name: nats
nodes: 3
needs:
  nats-server: run apt-get install nats-server
  python3: run apt-get install python3
files:
  nats.conf: |
    server_name: {node}
    listen: "{ip}:{port}"
    jetstream { store_dir: jetstream }
    cluster {
      name: mq
      listen: "{ip}:{internal_port}"
      cluster_advertise: "{ip}:{peer_port}"
      routes: [{peers}]
    }
peer: '"nats://{ip}:{peer_port}"'
command: [nats-server, -c, nats.conf]
client: [python3, client.py]
keeps_data: true
workload: lin-kv
