# One Redis server with an append-only file, which it syncs as the variable APPENDFSYNC says.
name: redis-alone
nodes: 1
sandbox: true
needs:
  redis-server: run apt-get install redis-server
  import redis: run apt-get install python3-redis, or pip install redis
command:
  - sh
  - -c
  - exec redis-server --protected-mode no --save "" --appendonly yes --appendfsync "${APPENDFSYNC:-everysec}"
port: 6379
client: [/usr/bin/python3, client.py, --alone]
keeps_data: true
workload: g-set
