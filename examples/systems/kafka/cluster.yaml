# Three nodes of Kafka in KRaft mode, each a broker and a controller. README.md says what to try.
name: kafka
nodes: 3
sandbox: true
needs:
  java: run apt-get install openjdk-17-jre-headless
  "{folder}/lib": run mvn -f examples/systems/kafka dependency:copy-dependencies
  import kafka: run apt-get install python3-kafka, or pip install kafka-python==2.0.2
peer: "{number}@{node}:9093"
files:
  server.properties: |
    process.roles=broker,controller
    node.id={number}
    controller.quorum.voters={peers}
    controller.listener.names=CONTROLLER
    listeners=PLAINTEXT://:9092,CONTROLLER://:9093
    log.dirs=data
    num.partitions=3
    default.replication.factor=3
    min.insync.replicas=2
    offsets.topic.num.partitions=1
    log.cleaner.enable=false
    broker.heartbeat.interval.ms=1000
    broker.session.timeout.ms=5000
    replica.lag.time.max.ms=10000
command:
  - sh
  - -c
  - |
    set -- java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \
      -cp "{folder}/lib/*"
    [ -e data/meta.properties ] || "$@" kafka.tools.StorageTool format -t bXEtY2hhb3Mta2Fma2EtMQ -c server.properties || exit
    exec "$@" kafka.Kafka server.properties
port: 9092
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: kafka
