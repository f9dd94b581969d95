# Recording rules shared by alerts and dashboards. Each member reports its own metrics. A value for the swarm is the median over its members,
# so that one disconnected or Byzantine member cannot determine it. A member without data (0 / 0) is excluded.
# Every rule selects Concordat's processes by `swarm` and `service`, because other programs use the same metric names.
groups:
  - name: concordat-recording
    interval: 15s
    rules:
      - record: swarm:consensus_success:ratio_rate5m
        expr: >-
          quantile by (swarm) (0.5,
          sum by (swarm, node) (rate(consensus_requests_total{swarm!="", service="consensus-node", outcome="decided"}[5m]))
          / sum by (swarm, node) (rate(consensus_requests_total{swarm!="", service="consensus-node", outcome!="duplicate"}[5m])) >= 0)
      - record: swarm:consensus_decided:rate1m
        expr: >-
          quantile by (swarm) (0.5, sum by (swarm, node) (rate(consensus_requests_total{swarm!="", service="consensus-node", outcome="decided"}[1m])))
      - record: swarm:consensus_latency_seconds:mean5m
        expr: >-
          quantile by (swarm) (0.5,
          sum by (swarm, node) (rate(consensus_latency_ms_sum{swarm!="", service="consensus-node"}[5m]))
          / sum by (swarm, node) (rate(consensus_latency_ms_count{swarm!="", service="consensus-node"}[5m])) / 1000 >= 0)
      - record: swarm:consensus_latency_seconds:p99_5m
        expr: >-
          quantile by (swarm) (0.5,
          histogram_quantile(0.99, sum by (swarm, node, le) (rate(consensus_latency_ms_bucket{swarm!="", service="consensus-node"}[5m]))) / 1000 >= 0)
      # The time from a member's own vote until it has received a quorum of votes.
      - record: node:consensus_quorum_delay_seconds:p99_5m
        expr: >-
          histogram_quantile(0.99,
          sum by (swarm, node, le) (rate(consensus_phase_duration_seconds_bucket{swarm!="", service="consensus-node", phase!="waiting"}[5m])))
      - record: node:storage_fsync_seconds:p99_5m
        expr: >-
          histogram_quantile(0.99, sum by (swarm, node, le) (rate(storage_fsync_duration_seconds_bucket{swarm!="", service="consensus-node"}[5m])))
      - record: swarm:consensus_fault_margin:median
        expr: quantile by (swarm) (0.5, consensus_fault_margin{swarm!="", service="consensus-node"})
