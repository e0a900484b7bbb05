# Three agents of Serf, which gossip over UDP. README.md says what to try.
name: serf
nodes: 3
sandbox: true
needs:
  serf: run apt-get install serf
  import msgpack: run apt-get install python3-msgpack, or pip install msgpack
files:
  serf.json: |
    {
      "rpc_addr": "0.0.0.0:7373",
      "retry_join": ["n1"],
      "retry_interval": "1s",
      "reconnect_interval": "2s",
      "event_handlers": ["user=cat >> $SERF_USER_EVENT"]
    }
command: [sh, -c, "/usr/bin/python3 -m http.server 2> /dev/null & exec serf agent -config-file=serf.json"]
port: 7373
client: [/usr/bin/python3, client.py]
workload: set-full
