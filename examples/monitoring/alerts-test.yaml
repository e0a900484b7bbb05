# promtool test rules alerts-test.yaml
# Each check lists all alerts that fire, so it also shows which do not.
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:
  - name: one node stops, then another
    interval: 1m
    input_series:
      - {series: 'up{job="mq", instance="a"}', values: 1x20}
      - {series: 'up{job="mq", instance="b"}', values: 1x9 0x10}
      - {series: 'up{job="mq", instance="c"}', values: 1 1 0x18}
      - {series: 'mq_has_leader{job="mq", instance="a"}', values: 1x9 0x10}
      - {series: 'mq_has_leader{job="mq", instance="b"}', values: 1x9 stale}
      - {series: 'mq_has_leader{job="mq", instance="c"}', values: 1 1 stale}
      - {series: 'mq_ready{job="mq", instance="a"}', values: 1x9 0x10}
      - {series: 'mq_spare_voters{job="mq", instance="a"}', values: 1 1 0x7 stale}
      - {series: 'mq_follower_healthy{job="mq", instance="a", follower="n2"}', values: 1x9 stale}
      - {series: 'mq_follower_healthy{job="mq", instance="a", follower="n3"}', values: 1 1 0x7 stale}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m30s
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="MqNodeDown", instance="c"}', value: 1}
          - {labels: '{alertname="MqNoSpareVoter"}', value: 1}
          - {labels: '{alertname="MqFollowerUnhealthy"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m30s
        exp_samples:
          - {labels: '{alertname="MqNodeDown", instance="c"}', value: 1}
          - {labels: '{alertname="MqQuorumLost"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="MqNodeDown", instance="b"}', value: 1}
          - {labels: '{alertname="MqNodeDown", instance="c"}', value: 1}
          - {labels: '{alertname="MqQuorumLost"}', value: 1}
          - {labels: '{alertname="MqNodeNotReady", instance="a"}', value: 1}
    alert_rule_test:
      - alertname: MqQuorumLost
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: mq, severity: critical}
            exp_annotations: {summary: "No node of mq has a leader, so the cluster refuses all requests."}

  - name: all nodes of a job with any name stop, beside other jobs
    interval: 1m
    input_series:
      - {series: 'up{job="shop/queue", instance="a"}', values: 1 0x20}
      - {series: 'mq_has_leader{job="shop/queue", instance="a"}', values: 1 stale}
      - {series: 'up{job="mq-never-started", instance="b"}', values: 0x20}
      - {series: 'up{job="rabbitmq", instance="c"}', values: 0x20}
      - {series: 'up{job="mq", instance="d"}', values: 1x20}
      - {series: 'mq_has_leader{job="mq", instance="d"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MqQuorumLost", job="shop/queue"}', value: 1}
          - {labels: '{alertname="MqNodeDown", job="shop/queue"}', value: 1}
          - {labels: '{alertname="MqQuorumLost", job="mq-never-started"}', value: 1}
          - {labels: '{alertname="MqNodeDown", job="mq-never-started"}', value: 1}

  - name: all pods leave discovery, and one comes back with a leader
    interval: 1m
    input_series:
      - {series: 'up{job="shop/orders-mq", instance="a"}', values: 1x4 stale}
      - {series: 'mq_has_leader{job="shop/orders-mq", instance="a"}', values: 1x4 stale}
      - {series: 'up{job="shop/orders-mq", instance="b"}', values: _x30 1x5}
      - {series: 'mq_has_leader{job="shop/orders-mq", instance="b"}', values: _x30 1x5}
      - {series: 'up{job="shop/web", instance="c"}', values: 1x4 stale}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="MqQuorumLost", job="shop/orders-mq"}', value: 1}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 32m
        exp_samples: []

  - name: a cluster of two has no spare voter by design
    interval: 1m
    input_series:
      - {series: 'mq_spare_voters{job="mq", instance="a"}', values: 0x10}
      - {series: 'mq_follower_healthy{job="mq", instance="a", follower="n2"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []

  - name: a rolling restart, then a leader a minute
    interval: 1m
    input_series:
      - {series: 'mq_leader_changes_total{job="mq", instance="a"}', values: 1+1x4 5x20 6+1x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="MqFrequentLeaderChanges"}', value: 1}

  - name: one disk is slow
    interval: 1m
    input_series:
      - {series: 'mq_fsync_duration_seconds_bucket{job="mq", instance="a", le="0.1"}', values: 0+100x20}
      - {series: 'mq_fsync_duration_seconds_bucket{job="mq", instance="a", le="0.25"}', values: 0+100x20}
      - {series: 'mq_fsync_duration_seconds_bucket{job="mq", instance="a", le="+Inf"}', values: 0+100x20}
      - {series: 'mq_fsync_duration_seconds_bucket{job="mq", instance="b", le="0.1"}', values: 0+90x20}
      - {series: 'mq_fsync_duration_seconds_bucket{job="mq", instance="b", le="0.25"}', values: 0+100x20}
      - {series: 'mq_fsync_duration_seconds_bucket{job="mq", instance="b", le="+Inf"}', values: 0+100x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MqSlowFsync", instance="b"}', value: 1}

  - name: consumers wait for messages, and later all requests are slow
    interval: 1m
    input_series:
      - {series: 'mq_request_duration_seconds_bucket{job="mq", instance="a", waits="true", le="1.0"}', values: 0x40}
      - {series: 'mq_request_duration_seconds_bucket{job="mq", instance="a", waits="true", le="30.0"}', values: 0+100x40}
      - {series: 'mq_request_duration_seconds_bucket{job="mq", instance="a", waits="true", le="+Inf"}', values: 0+100x40}
      - {series: 'mq_request_duration_seconds_bucket{job="mq", instance="a", waits="false", le="1.0"}', values: 0+100x20 2000x20}
      - {series: 'mq_request_duration_seconds_bucket{job="mq", instance="a", waits="false", le="30.0"}', values: 0+100x40}
      - {series: 'mq_request_duration_seconds_bucket{job="mq", instance="a", waits="false", le="+Inf"}', values: 0+100x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="MqSlowRequests"}', value: 1}

  - name: lasting refusals and internal errors count, brief and ordinary ones do not
    interval: 1m
    input_series:
      - {series: 'mq_refusals_total{job="mq", instance="a", code="QUEUES_FULL"}', values: 0+5x20}
      - {series: 'mq_refusals_total{job="mq", instance="a", code="BUSY"}', values: 0 0 9x18}
      - {series: 'mq_refusals_total{job="mq", instance="a", code="QUEUE_EMPTY"}', values: 0+99x20}
      - {series: 'mq_unknown_outcomes_total{job="mq", instance="a", code="INTERNAL"}', values: 0x14 1x5}
      - {series: 'mq_unknown_outcomes_total{job="mq", instance="a", code="OUTCOME_UNKNOWN"}', values: 0+1x20}
    promql_expr_test:
      - expr: count by (alertname, code) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="MqRequestsRefused", code="QUEUES_FULL"}', value: 1}
      - expr: count by (alertname, code) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="MqRequestsRefused", code="QUEUES_FULL"}', value: 1}
          - {labels: '{alertname="MqInternalErrors", code="INTERNAL"}', value: 1}

  - name: the queues fill, while a full heap only waits for the collector
    interval: 1m
    input_series:
      - {series: 'mq_memory_used_bytes{job="mq", instance="a", part="queues"}', values: 79x9 81x10}
      - {series: 'mq_memory_limit_bytes{job="mq", instance="a", part="queues"}', values: 100x20}
      - {series: 'mq_memory_used_bytes{job="mq", instance="a", part="heap"}', values: 490x20}
      - {series: 'mq_memory_limit_bytes{job="mq", instance="a", part="heap"}', values: 500x20}
    promql_expr_test:
      - expr: count by (alertname, part) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, part) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="MqQueuesNearlyFull", part="queues"}', value: 1}

  - name: a disk fills
    interval: 1m
    input_series:
      - {series: 'mq_disk_free_bytes{job="mq", instance="a"}', values: 170x9 160x9 60x5}
      - {series: 'mq_disk_min_free_bytes{job="mq", instance="a"}', values: 64x25}
      - {series: 'mq_disk_size_bytes{job="mq", instance="a"}', values: 1000x25}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="MqDiskNearlyFull", instance="a"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - {labels: '{alertname="MqDiskNearlyFull", instance="a"}', value: 1}
          - {labels: '{alertname="MqDiskFull", instance="a"}', value: 1}

  - name: damage is found while a node runs, and at the start of another
    interval: 1m
    input_series:
      - {series: 'mq_start_time_seconds{job="mq", instance="a"}', values: -9000x80}
      - {series: 'mq_damage_found_total{job="mq", instance="a"}', values: 0 0 1x78}
      - {series: 'mq_damaged{job="mq", instance="a"}', values: 0 0 1 0x77}
      - {series: 'mq_repairing{job="mq", instance="a"}', values: 0x80}
      - {series: 'mq_start_time_seconds{job="mq", instance="b"}', values: 0x80}
      - {series: 'mq_damage_found_total{job="mq", instance="b"}', values: 1x80}
      - {series: 'mq_damaged{job="mq", instance="b"}', values: 0x80}
      - {series: 'mq_repairing{job="mq", instance="b"}', values: 1x20 0x59}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MqDamageFound", instance="a"}', value: 1}
          - {labels: '{alertname="MqDamageFound", instance="b"}', value: 1}
          - {labels: '{alertname="MqDamageNotRepaired", instance="b"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: []

  - name: the queues of one node differ
    interval: 1m
    input_series:
      - {series: 'mq_diverged{job="mq", instance="a"}', values: 0x5}
      - {series: 'mq_diverged{job="mq", instance="b"}', values: 0 0 1x3}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="MqReplicaDiverged", instance="b"}', value: 1}

  - name: scrubbing stops
    interval: 1m
    input_series:
      - {series: 'mq_scrubbed_bytes_total{job="mq", instance="a"}', values: 0+9x45}
      - {series: 'mq_scrubbed_bytes_total{job="mq", instance="b"}', values: 0+9x10 90x35}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="MqScrubbingStalled", instance="b"}', value: 1}

  - name: a certificate has 14 days and five minutes left
    interval: 1m
    input_series:
      - {series: 'mq_certificate_expiry_timestamp_seconds{job="mq", instance="a", certificate="node"}', values: 1209900x10}
      - {series: 'mq_certificate_expiry_timestamp_seconds{job="mq", instance="a", certificate="ca"}', values: 9999999x10}
    promql_expr_test:
      - expr: count by (alertname, certificate) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, certificate) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="MqCertificateExpiring", certificate="node"}', value: 1}

  - name: a message grows old, unless it is delayed or only a follower still has it
    interval: 1m
    input_series:
      - {series: 'mq_is_leader{job="mq", instance="a"}', values: 1x20}
      - {series: 'mq_is_leader{job="mq", instance="b"}', values: 0x20}
      - {series: 'mq_topic_oldest_message_age_seconds{job="mq", instance="a", topic="stuck"}', values: 3000+60x20}
      - {series: 'mq_topic_messages{job="mq", instance="a", topic="stuck"}', values: 1x20}
      - {series: 'mq_topic_delayed_messages{job="mq", instance="a", topic="stuck"}', values: 0x20}
      - {series: 'mq_topic_oldest_message_age_seconds{job="mq", instance="a", topic="delayed"}', values: 3000+60x20}
      - {series: 'mq_topic_messages{job="mq", instance="a", topic="delayed"}', values: 1x20}
      - {series: 'mq_topic_delayed_messages{job="mq", instance="a", topic="delayed"}', values: 1x20}
      - {series: 'mq_topic_oldest_message_age_seconds{job="mq", instance="b", topic="taken"}', values: 3000+60x20}
      - {series: 'mq_topic_messages{job="mq", instance="b", topic="taken"}', values: 1x20}
      - {series: 'mq_topic_delayed_messages{job="mq", instance="b", topic="taken"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MqOldMessages", topic="stuck"}', value: 1}
