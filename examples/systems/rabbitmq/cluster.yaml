# Three nodes of RabbitMQ. README.md says what to try.
name: rabbitmq
nodes: 3
sandbox: true
needs:
  /usr/lib/rabbitmq/bin/rabbitmq-server: run apt-get install rabbitmq-server
  import pika: run apt-get install python3-pika, or pip install pika
data_path: /var/lib/rabbitmq
files:
  .erlang.cookie: example
  /etc/rabbitmq/rabbitmq.conf: |
    loopback_users = none
    log.console = true
    {peer_lines}
peer: cluster_formation.classic_config.nodes.{number} = rabbit@{node}
env: {HOME: /var/lib/rabbitmq}
one_by_one: true
start_timeout: 5m
command: /usr/lib/rabbitmq/bin/rabbitmq-server
port: 5672
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: at-least-once-queue
