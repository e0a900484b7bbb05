# PostgreSQL: n1 is the primary, and a commit waits for one of two standbys. README.md says what to try.
name: postgresql
nodes: 3
sandbox: true
needs:
  /usr/lib/postgresql: run apt-get install postgresql
  psql: run apt-get install postgresql-client
  import psycopg2: run apt-get install python3-psycopg2, or pip install psycopg2-binary
files:
  /etc/pg_hba.conf: host all,replication all all trust
  start.sh: |
    for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
    # A node may be killed at any time, so pgdata appears only when it is complete.
    until [ -e pgdata ]; do
      rm -rf new
      if [ {node} = n1 ]; then
        initdb -D new -U mq --auth=trust --no-locale --no-sync || exit
      else
        pg_basebackup -D new -R --checkpoint=fast --no-sync \
          -d "host=n1 user=mq application_name={node}" || { sleep 0.5; continue; }
      fi
      mv new pgdata
    done
    exec postgres -D pgdata -c listen_addresses='*' -c hba_file=/etc/pg_hba.conf \
      -c "synchronous_standby_names=ANY 1 (n2, n3)" -c wal_keep_size=256MB -c wal_retrieve_retry_interval=500ms \
      -c wal_receiver_status_interval=1s -c max_connections=300 -c shared_buffers=16MB
command: [sh, start.sh]
port: 5432
setup:
  - psql
  - --no-psqlrc
  - --dbname=host=n1 user=mq dbname=postgres
  - >-
    --command=CREATE TABLE IF NOT EXISTS registers (key text PRIMARY KEY, value jsonb);
    CREATE TABLE IF NOT EXISTS elements (key text, element jsonb)
client: [/usr/bin/python3, client.py]
leader_only: true
keeps_data: true
workload: lin-kv
