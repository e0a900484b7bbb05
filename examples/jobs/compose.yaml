# A worker takes jobs from Redis. It exits when it loses its connection, and nothing starts it again.
# RESTART=on-failure in the environment mends that.
services:
  redis:
    image: redis:7
    command: redis-server --protected-mode no --appendonly yes
    ports: ["6379:6379"]
    healthcheck:
      test: redis-cli ping | grep -q PONG
  worker:
    image: redis:7
    command: sh /worker.sh
    volumes: [./worker.sh:/worker.sh:ro]
    restart: ${RESTART:-no}
    depends_on:
      redis: {condition: service_healthy}
