# The Raft paper's figure 8 at (c), about to become (d): the entry of term 2 is on a majority of the
# disks, n1 to n3, and still not committed, for no leader has committed an entry of its own term
# behind it. n5, which has an entry of term 3 instead, asks for votes first.
# Its timeout is still long enough for it to stay the leader on a busy machine.
name: figure8d
timing: {electionMinMillis: 40000, electionMaxMillis: 45000}
nodes:
  - term: 4
    log:
      - {term: 1, create: scene}
      - {term: 2, put: scene, message: of term 2}
      - {term: 4, put: scene, message: of term 4}
  - {term: 4, log: [{term: 1, create: scene}, {term: 2, put: scene, message: of term 2}]}
  - {term: 4, log: [{term: 1, create: scene}, {term: 2, put: scene, message: of term 2}]}
  - {term: 3, log: [{term: 1, create: scene}]}
  - term: 3
    log: [{term: 1, create: scene}, {term: 3, put: scene, message: of term 3}]
    timing: {electionMinMillis: 3000, electionMaxMillis: 3500}
