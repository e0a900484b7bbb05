# One PostgreSQL server for tests of isolation. The variable POSTGRESQL names the folder of another
# installation. README.md says what to try.
name: postgresql-transactions
nodes: 1
needs:
  /usr/lib/postgresql: run apt-get install postgresql
  psql: run apt-get install postgresql-client
  import psycopg2: run apt-get install python3-psycopg2, or pip install psycopg2-binary
user: postgres
command:
  - sh
  - -c
  - |
    for bin in /usr/lib/postgresql/*/bin; do :; done
    [ -z "$POSTGRESQL" ] || bin=$POSTGRESQL/bin
    [ -e pgdata ] || "$bin/initdb" -D pgdata -U mq --auth=trust --no-locale --no-sync || exit
    # Random transactions often deadlock, and would wait a second each time.
    exec "$bin/postgres" -D pgdata -c listen_addresses={ip} -c port={port} -c unix_socket_directories= \
      -c shared_buffers=16MB -c dynamic_shared_memory_type=mmap -c deadlock_timeout=10ms -c log_min_messages=fatal
setup:
  - psql
  - --no-psqlrc
  - --dbname=host={ip} port={port} user=mq dbname=postgres
  - --command=CREATE TABLE IF NOT EXISTS registers (key text PRIMARY KEY, value jsonb)
client: [/usr/bin/python3, client.py]
no_network_faults: there is only one node
keeps_data: true
workload: txn-list-append
