# Three machines, each with Redis and a Sentinel. README.md says what to try.
name: redis
nodes: [{ip: 127.0.0.1}, {ip: 127.0.0.2}, {ip: 127.0.0.3}]
one_by_one: true
# Redis servers talk to each other on one port, Sentinels on another.
peers_dial: both
needs:
  redis-server: run apt-get install redis-server
  redis-sentinel: run apt-get install redis-sentinel
  import redis: run apt-get install python3-redis, or pip install redis
files:
  redis.conf: |
    bind {ip}
    port {internal_port}
    replica-announce-ip {ip}
    replica-announce-port {peer_port}
    appendonly yes
  sentinel.conf: |
    bind {ip}
    port {port}
    sentinel announce-ip {ip}
    sentinel announce-port {proxied_port}
    sentinel monitor mq {n1.ip} {n1.peer_port} 2
    sentinel down-after-milliseconds mq 1000
    sentinel failover-timeout mq 5000
# n1 is the first primary. Later, Sentinels decide: they rewrite both files. A Sentinel that starts
# before its Redis has reached the primary would not know it for ten seconds.
command:
  - sh
  - -c
  - |
    [ {node} = n1 ] || [ -e appendonlydir ] || echo "replicaof {n1.ip} {n1.peer_port}" >> redis.conf
    (sleep 1; exec redis-sentinel sentinel.conf) &
    exec redis-server redis.conf
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: g-set
