"""Answers 400 for an empty topic. That is allowed: only the body counts."""

import naive


class Clients(naive.Clients):
    def answer(self, status, body):
        super().answer(400 if status == 404 else status, body)


naive.main(clients=Clients)
