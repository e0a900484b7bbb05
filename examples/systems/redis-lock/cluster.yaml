# One Redis server with its stock configuration, whose keys serve as locks with an expiry.
name: redis-lock
nodes: 1
sandbox: true
needs:
  redis-server: run apt-get install redis-server
  import redis: run apt-get install python3-redis, or pip install redis
command: [redis-server, --protected-mode, "no"]
port: 6379
client: [/usr/bin/python3, client.py]
workload: lock
