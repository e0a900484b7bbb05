# Alerts for mqnode; docs/operating/monitoring.md says what to do about each. They expect one job for each cluster.
groups:
  - name: mq
    rules:
      # A node that is down has no metrics by which to recognize it. So this takes the jobs that are
      # named mq or mq-*, and all others that had a node within a day.
      - record: mq:up
        expr: up{job=~"mq(-.*)?"} or (up and on (job) last_over_time(mq_has_leader[1d]))

      # A pod that is deleted or pending is no target at all, so this remembers the job for a day.
      - alert: MqQuorumLost
        expr: group by (job) (last_over_time(mq:up[1d])) unless on (job) mq_has_leader == 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }} has a leader, so the cluster refuses all requests."

      - alert: MqNodeDown
        expr: mq:up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped."

      - alert: MqNodeNotReady
        expr: mq_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready. Its /readyz says why."

      # Without the second condition, this would always fire for a cluster of one or two nodes.
      - alert: MqNoSpareVoter
        expr: min by (job) (mq_spare_voters) < 1 and on (job) mq_follower_healthy == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "One more failure costs {{ $labels.job }} its quorum."

      - alert: MqFollowerUnhealthy
        expr: min by (job, follower) (mq_follower_healthy) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.follower }} of {{ $labels.job }} is disconnected, behind or under repair."

      - alert: MqFrequentLeaderChanges
        expr: max by (job) (increase(mq_leader_changes_total[15m])) > 6
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.job }} had {{ $value | printf "%.0f" }} leaders in 15 minutes.'

      - alert: MqSlowFsync
        expr: histogram_quantile(0.99, rate(mq_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1% of the fsyncs of {{ $labels.instance }} take more than {{ $value | humanizeDuration }}."

      - alert: MqSlowRequests
        expr: >
          histogram_quantile(0.99, sum by (job, le) (rate(mq_request_duration_seconds_bucket{waits="false"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1% of the requests to {{ $labels.job }} take more than {{ $value | humanizeDuration }}."

      - alert: MqRequestsRefused
        expr: sum by (job, code) (rate(mq_refusals_total{code=~"BUSY|DISK_FULL|QUEUES_FULL|SESSIONS_FULL"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} keeps refusing requests with {{ $labels.code }}."

      - alert: MqInternalErrors
        expr: increase(mq_unknown_outcomes_total{code="INTERNAL"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Requests to {{ $labels.instance }} failed with an internal error. Its log has the cause."

      - alert: MqQueuesNearlyFull
        expr: mq_memory_used_bytes{part="queues"} / mq_memory_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The queues of {{ $labels.instance }} use {{ $value | humanizePercentage }} of their memory."

      - alert: MqDiskNearlyFull
        expr: (mq_disk_free_bytes - mq_disk_min_free_bytes) / mq_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Less than 10% of the disk of {{ $labels.instance }} is left for messages."

      - alert: MqDiskFull
        expr: mq_disk_free_bytes < mq_disk_min_free_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has no room for new messages."

      # Damage that a node finds at its start is counted before the first scrape, so it shows no increase.
      - alert: MqDamageFound
        expr: >
          increase(mq_damage_found_total[1h]) > 0
          or (mq_damage_found_total > 0 and time() - mq_start_time_seconds < 3600)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found damage on its disk within the last hour."

      - alert: MqDamageNotRepaired
        expr: mq_damaged + mq_repairing > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The damage on the disk of {{ $labels.instance }} is still not repaired."

      - alert: MqReplicaDiverged
        expr: mq_diverged > 0
        labels: {severity: critical}
        annotations:
          summary: "The queues of {{ $labels.instance }} differ from those of other nodes, so it does not serve. Run mqctl explain."

      - alert: MqScrubbingStalled
        expr: increase(mq_scrubbed_bytes_total[15m]) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has stopped checking its files for damage."

      - alert: MqCertificateExpiring
        expr: mq_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has less than 14 days left."

      # Only the leader counts: a follower that is behind still has messages that were taken long ago.
      - alert: MqOldMessages
        expr: >
          max by (job, topic) (
            mq_topic_oldest_message_age_seconds > 3600
            and mq_topic_messages > mq_topic_delayed_messages
            and on (job, instance) mq_is_leader == 1
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A message has been in topic {{ $labels.topic }} for {{ $value | humanizeDuration }}."
