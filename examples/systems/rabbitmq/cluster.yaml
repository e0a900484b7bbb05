# Three nodes of RabbitMQ. README.md says what to try.
name: rabbitmq
nodes: 3
one_by_one: true
needs:
  /usr/lib/rabbitmq/bin/rabbitmq-server: run apt-get install rabbitmq-server
  import pika: run apt-get install python3-pika, or pip install pika
files:
  rabbitmq.conf: |
    listeners.tcp.1 = {ip}:{port}
    distribution.listener.interface = 127.0.0.1
    {peer_lines}
  plugins: "[]."
peer: cluster_formation.classic_config.nodes.{number} = mq{port}@localhost
no_network_faults: Erlang nodes ask epmd for the ports of their peers
command:
  - env
  - ERL_EPMD_ADDRESS=127.0.0.1
  - ERL_AFLAGS=-kernel inet_dist_use_interface {127,0,0,1}
  - RABBITMQ_NODENAME=mq{port}@localhost
  - RABBITMQ_DIST_PORT={internal_port}
  - RABBITMQ_CONFIG_FILE=rabbitmq.conf
  - RABBITMQ_ENABLED_PLUGINS_FILE=plugins
  - RABBITMQ_MNESIA_BASE=data
  - RABBITMQ_LOG_BASE=log
  - RABBITMQ_LOGS=-
  - RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-setcookie mq +sbwt none +sbwtdcpu none +sbwtdio none
  - /usr/lib/rabbitmq/bin/rabbitmq-server
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: queue
