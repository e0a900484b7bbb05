# Three machines, each with Redis and a Sentinel. README.md says what to try.
name: redis
nodes: 3
sandbox: true
needs:
  redis-server: run apt-get install redis-server
  redis-sentinel: run apt-get install redis-sentinel
  import redis: run apt-get install python3-redis, or pip install redis
files:
  redis.conf: |
    protected-mode no
    appendonly yes
  sentinel.conf: |
    sentinel monitor mq {n1.ip} 6379 2
    sentinel down-after-milliseconds mq 1000
    sentinel failover-timeout mq 5000
# n1 is the first primary. Later, Sentinels decide: they rewrite both files. A Sentinel that starts
# before its Redis has reached the primary would not know it for ten seconds.
one_by_one: true
command:
  - sh
  - -c
  - |
    [ {node} = n1 ] || [ -e appendonlydir ] || echo "replicaof {n1.ip} 6379" >> redis.conf
    (sleep 1; exec redis-sentinel sentinel.conf) &
    exec redis-server redis.conf
port: 26379
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: g-set
