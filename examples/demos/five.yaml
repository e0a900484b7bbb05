# The cluster of most demos. Its long timeouts prevent unexpected elections on a busy machine.
nodes: 5
timing: {electionMinMillis: 3000, electionMaxMillis: 5000}
