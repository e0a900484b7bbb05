# No election starts by itself within nine minutes, so partition.mq can wait for its audience.
timing: {electionMinMillis: 540000, electionMaxMillis: 600000}
nodes: 5
