# Scrapes one cluster. Each cluster is a job of its own; its targets are the nodes' client ports or metrics ports.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: mq
    static_configs:
      - targets: ["127.0.0.1:27042", "127.0.0.1:27044", "127.0.0.1:27046"]
