# Five nodes of ZooKeeper, version 3.9.3 unless the variable ZOOKEEPER names another. README.md says
# what to try.
name: zookeeper
nodes: 5
sandbox: true
needs:
  java: run apt-get install openjdk-17-jre-headless
  "{folder}/lib": run mvn -f examples/systems/zookeeper dependency:copy-dependencies
  import kazoo: run apt-get install python3-kazoo, or pip install kazoo
command:
  - sh
  - -c
  - >-
    exec java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1
    -cp "{folder}/lib/${ZOOKEEPER:-3.9.3}/*"
    org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg
files:
  data/myid: "{number}"
  zoo.cfg: |
    dataDir=data
    tickTime=500
    initLimit=20
    syncLimit=10
    clientPort=2181
    admin.enableServer=false
    4lw.commands.whitelist=srvr
    {peer_lines}
peer: "server.{number}={node}:2888:3888"
port: 2181
client: [/usr/bin/python3, client.py]
keeps_data: true
workload: g-set
