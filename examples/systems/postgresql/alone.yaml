# One PostgreSQL server. The variable SETTING changes one setting, such as synchronous_commit=off.
name: postgresql-alone
nodes: 1
needs:
  /usr/lib/postgresql: run apt-get install postgresql
  psql: run apt-get install postgresql-client
  import psycopg2: run apt-get install python3-psycopg2
user: postgres
command:
  - sh
  - -c
  - |
    for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
    [ -e pgdata ] || initdb -D pgdata -U mq --auth=trust --no-locale || exit
    # A power loss during a start can leave this file empty, and PostgreSQL then refuses to start.
    [ -s pgdata/postmaster.pid ] || rm -f pgdata/postmaster.pid
    exec postgres -D pgdata -c listen_addresses={ip} -c port={port} -c unix_socket_directories= \
      -c shared_buffers=16MB -c dynamic_shared_memory_type=mmap -c "${SETTING:-fsync=on}"
setup:
  - psql
  - --no-psqlrc
  - --dbname=host={ip} port={port} user=mq dbname=postgres
  - >-
    --command=CREATE TABLE IF NOT EXISTS registers (key text PRIMARY KEY, value jsonb);
    CREATE TABLE IF NOT EXISTS elements (key text, element jsonb)
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: g-set
