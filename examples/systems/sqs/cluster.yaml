# ElasticMQ, an emulator of Amazon SQS that is a single process. README.md says what to try.
name: sqs
nodes: 1
needs:
  java: run apt-get install openjdk-17-jre-headless
  "{folder}/lib": run mvn -f examples/systems/sqs dependency:copy-dependencies
command:
  - sh
  - -c
  - >-
    exec java -Xmx512m -XX:+UseSerialGC -Dconfig.file=elasticmq.conf -cp "{folder}/lib/*"
    org.elasticmq.server.Main
files:
  elasticmq.conf: |
    node-address { protocol = http, host = "{ip}", port = {port} }
    rest-sqs { enabled = true, bind-hostname = "{ip}", bind-port = {port} }
    rest-stats.enabled = false
    messages-storage { enabled = true, driver-class = "org.h2.Driver", uri = "jdbc:h2:./messages" }
client: [python3, client.py]
no_network_faults: there is only one node
keeps_data: true
workload: sqs
