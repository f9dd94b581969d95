groups:
  - name: concordat-state
    rules:
      # All members have the same state. The median ignores a member that lags or reports false values.
      - alert: StateNearlyFull
        expr: quantile by (swarm, limit) (0.5, state_used_ratio) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The shared state of swarm {{ $labels.swarm }} uses {{ $value | humanizePercentage }} of its limit on {{ $labels.limit }}'
          description: 'At the limit, members reject writes, leases and locks that need more space.'
          runbook: https://concordat.example/docs/operating/alerts.md#statenearlyfull
      - alert: ShareNearlyFull
        expr: quantile by (swarm, party, limit) (0.5, state_share_used_ratio) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'In swarm {{ $labels.swarm }}, {{ $labels.party }} uses {{ $value | humanizePercentage }} of its share of {{ $labels.limit }}'
          description: 'At the limit, members reject the requests of these clients that need more. Other parties are not affected.'
          runbook: https://concordat.example/docs/operating/alerts.md#sharenearlyfull
