groups:
  - name: concordat-state
    rules:
      # All members have the same state: the median passes over one that is behind, or lies.
      - alert: StateNearlyFull
        expr: quantile by (swarm, limit) (0.5, state_used_ratio) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The state of swarm {{ $labels.swarm }} has {{ $value | humanizePercentage }} of the {{ $labels.limit }} that it may have'
          description: 'At the limit, members refuse writes, leases and locks that need more room.'
          runbook: https://concordat.example/docs/operating/alerts.md#statenearlyfull
