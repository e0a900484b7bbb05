# The Raft paper's figure 8 at (e): n1 has brought its entry of term 4 to a majority, and with it the
# one of term 2 is safe as well. n5 asks for votes first and cannot win them.
# The others wait so long that this also holds on a busy machine.
name: figure8e
timing: {electionMinMillis: 8000, electionMaxMillis: 12000}
nodes:
  - term: 4
    log:
      - {term: 1, create: scene}
      - {term: 2, put: scene, message: of term 2}
      - {term: 4, put: scene, message: of term 4}
  - {term: 4, log: [{term: 1, create: scene}, {term: 2, put: scene, message: of term 2}, {term: 4, put: scene, message: of term 4}]}
  - {term: 4, log: [{term: 1, create: scene}, {term: 2, put: scene, message: of term 2}, {term: 4, put: scene, message: of term 4}]}
  - {term: 3, log: [{term: 1, create: scene}]}
  - term: 3
    log: [{term: 1, create: scene}, {term: 3, put: scene, message: of term 3}]
    timing: {electionMinMillis: 1000, electionMaxMillis: 1500}
