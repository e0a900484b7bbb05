# A primary of Redis with two replicas, and a container for the test.
services:
  primary:
    image: redis:7
    command: redis-server --protected-mode no --appendonly yes --appendfsync ${FSYNC:-everysec}
    volumes: [primary-data:/data]
    ports: ["6379"]
    healthcheck:
      test: redis-cli ping | grep -q PONG
  replica:
    image: redis:7
    command: redis-server --protected-mode no --replicaof primary 6379 --appendonly yes
    deploy: {replicas: 2}
    depends_on:
      primary: {condition: service_healthy}
  tests:
    image: redis:7
    command: sleep infinity
    volumes: [./counter.sh:/counter.sh:ro]

volumes:
  primary-data:

x-mq:
  tests: tests
