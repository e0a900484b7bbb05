# Three nodes of MariaDB with Galera. README.md says what to try.
name: galera
nodes: 3
sandbox: true
needs:
  /usr/sbin/mariadbd: run apt-get install mariadb-server
  import pymysql: run apt-get install python3-pymysql, or pip install pymysql
data_path: /var/lib/mysql
files:
  /etc/mysql/mariadb.conf.d/99-cluster.cnf: |
    [mariadbd]
    bind-address = 0.0.0.0
    binlog_format = row
    wsrep_on = on
    wsrep_provider = /usr/lib/galera/libgalera_smm.so
    wsrep_cluster_address = gcomm://n1,n2,n3
  /etc/mysql/schema.sql: |
    FLUSH PRIVILEGES;
    CREATE DATABASE mq;
    CREATE TABLE mq.elements (name varchar(100), element bigint, PRIMARY KEY (name, element));
    CREATE USER mq;
    GRANT ALL ON mq.* TO mq;
# n1 founds the cluster, and the others copy its data. After a crash, a node looks up its position as under systemd.
one_by_one: true
command:
  - sh
  - -c
  - |
    if [ -e grastate.dat ]; then
      set -- $(galera_recovery)
    elif [ {node} = n1 ]; then
      mariadb-install-db --skip-test-db --extra-file=/etc/mysql/schema.sql || exit
      set -- --wsrep-new-cluster
    fi
    exec /usr/sbin/mariadbd "$@"
port: 3306
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: g-set
