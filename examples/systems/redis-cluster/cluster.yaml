# Redis Cluster: three primaries with one replica each. README.md says what to try.
name: redis-cluster
nodes: 6
sandbox: true
needs:
  redis-server: run apt-get install redis-server
  import redis: run apt-get install python3-redis, or pip install redis
command: redis-server --cluster-enabled yes --protected-mode no --appendonly yes
port: 6379
setup: redis-cli --cluster create n1:6379 n2:6379 n3:6379 n4:6379 n5:6379 n6:6379 --cluster-replicas 1 --cluster-yes
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: g-set
