services:
  orders:
    image: python:3-slim
    command: python3 /shop.py --listen 0.0.0.0:8000 --payments payments:8000
    environment: [IDEMPOTENT]
    volumes: [./shop.py:/shop.py:ro]
    ports: ["8001:8000"]
  payments:
    image: python:3-slim
    command: python3 /shop.py --listen 0.0.0.0:8000 --payments payments:8000
    environment: [IDEMPOTENT]
    volumes: [./shop.py:/shop.py:ro]
    ports: ["8002:8000"]
