# The cluster of most demos. With these long timeouts, a busy machine causes no election that the
# demo does not tell of.
nodes: 5
timing: {electionMinMillis: 3000, electionMaxMillis: 5000}
