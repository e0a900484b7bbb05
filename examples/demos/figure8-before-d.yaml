# The logs before case (d) of figure 8: only n1 has the entry of term 4.
# No node asks for votes within nine minutes, so figure8.mq can show the logs and choose the candidate.
timing: {electionMinMillis: 540000, electionMaxMillis: 600000}
nodes:
  - {term: 4, log: [{term: 1, create: scene}, {term: 2, put: scene, message: apples}, {term: 4, put: scene, message: cheese}]}
  - {term: 4, log: [{term: 1, create: scene}, {term: 2, put: scene, message: apples}]}
  - {term: 4, log: [{term: 1, create: scene}, {term: 2, put: scene, message: apples}]}
  - {term: 4, log: [{term: 1, create: scene}]}
  - {term: 4, log: [{term: 1, create: scene}, {term: 3, put: scene, message: bread}]}
