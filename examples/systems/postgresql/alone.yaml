# One PostgreSQL server. The variable SETTING changes one setting, such as synchronous_commit=off.
name: postgresql-alone
nodes: 1
sandbox: true
needs:
  /usr/lib/postgresql: run apt-get install postgresql
  psql: run apt-get install postgresql-client
  import psycopg2: run apt-get install python3-psycopg2
files:
  /etc/pg_hba.conf: host all all all trust
command:
  - sh
  - -c
  - |
    for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
    [ -e pgdata ] || initdb -D pgdata -U mq --auth=trust --no-locale || exit
    # A power loss during a start can leave this file empty, and PostgreSQL then refuses to start.
    [ -s pgdata/postmaster.pid ] || rm -f pgdata/postmaster.pid
    exec postgres -D pgdata -c listen_addresses='*' -c hba_file=/etc/pg_hba.conf \
      -c shared_buffers=16MB -c "${SETTING:-fsync=on}"
port: 5432
setup:
  - psql
  - --no-psqlrc
  - --dbname=host=n1 user=mq dbname=postgres
  - >-
    --command=CREATE TABLE IF NOT EXISTS registers (key text PRIMARY KEY, value jsonb);
    CREATE TABLE IF NOT EXISTS elements (key text, element jsonb)
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: g-set
