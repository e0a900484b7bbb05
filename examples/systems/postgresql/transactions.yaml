# One PostgreSQL server for tests of isolation. The variable POSTGRESQL names another version, which is
# installed in lib. README.md says what to try.
name: postgresql-transactions
nodes: 1
sandbox: true
needs:
  /usr/lib/postgresql: run apt-get install postgresql
  psql: run apt-get install postgresql-client
  import psycopg2: run apt-get install python3-psycopg2, or pip install psycopg2-binary
files:
  /etc/pg_hba.conf: host all all all trust
command:
  - sh
  - -c
  - |
    for bin in /usr/lib/postgresql/*/bin; do :; done
    [ -z "$POSTGRESQL" ] || bin={folder}/lib/$POSTGRESQL/bin
    [ -e pgdata ] || "$bin/initdb" -D pgdata -U mq --auth=trust --no-locale --no-sync || exit
    # Random transactions often deadlock, and would wait a second each time.
    exec "$bin/postgres" -D pgdata -c listen_addresses='*' -c hba_file=/etc/pg_hba.conf \
      -c shared_buffers=16MB -c deadlock_timeout=10ms -c log_min_messages=fatal
port: 5432
setup:
  - psql
  - --no-psqlrc
  - --dbname=host=n1 user=mq dbname=postgres
  - --command=CREATE TABLE IF NOT EXISTS registers (key text PRIMARY KEY, value jsonb)
client: [/usr/bin/python3, client.py]
no_network_faults: there is only one node
keeps_data: true
workload: txn-list-append
