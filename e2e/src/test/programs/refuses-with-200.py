"""Answers everything with status 200, and sometimes stores what it refuses. That is allowed.

Only the body says whether an operation succeeded, as in the tests of the RRMQ course.
"""

import naive


class Clients(naive.Clients):
    puts = 0

    def result(self, status, more):
        if self.command == "PUT" and self.path == "/message":
            Clients.puts += 1
            if Clients.puts % 10 == 0:
                status = 500
        super().result(status, more)

    def answer(self, status, body):
        super().answer(200, body)


naive.main(clients=Clients)
