groups:
  - name: concordat-state
    rules:
      # All members have the same state. The median ignores a member that lags or reports false values.
      - alert: StateNearlyFull
        expr: quantile by (swarm, limit) (0.5, state_used_ratio{swarm!="", service="consensus-node"}) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The shared state of swarm {{ $labels.swarm }} uses {{ $value | humanizePercentage }} of its limit on {{ $labels.limit }}'
          description: 'At the limit, members reject writes, leases and locks that need more space.'
          runbook: https://concordat.example/docs/operating/alerts.md#statenearlyfull
      - alert: ShareNearlyFull
        expr: quantile by (swarm, party, limit) (0.5, state_share_used_ratio{swarm!="", service="consensus-node"}) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'In swarm {{ $labels.swarm }}, {{ $labels.party }} uses {{ $value | humanizePercentage }} of its share of {{ $labels.limit }}'
          description: 'At the limit, members reject the requests of these clients that need more. Other parties are not affected.'
          runbook: https://concordat.example/docs/operating/alerts.md#sharenearlyfull
      # Each member reports only its own party's clients.
      - alert: QuotaNearlyFull
        expr: max by (swarm, node) (state_clients_near_quota{swarm!="", service="consensus-node"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'In swarm {{ $labels.swarm }}, the quota of {{ $value }} of the clients of {{ $labels.node }} is nearly full'
          description: 'At the limit, members reject the writes and ticket requests of that client. The log of this member names it.'
          runbook: https://concordat.example/docs/operating/alerts.md#quotanearlyfull
      - alert: ClientExpiring
        expr: max by (swarm, node) (state_clients_expiring{swarm!="", service="consensus-node"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'In swarm {{ $labels.swarm }}, {{ $value }} of the clients of {{ $labels.node }} will expire within 7 days'
          description: 'After its expiry, members refuse all calls of that client. The log of this member names it.'
          runbook: https://concordat.example/docs/operating/alerts.md#clientexpiring
      - alert: PolicyUnsatisfiable
        expr: max by (swarm) (state_policies_unsatisfiable{swarm!="", service="consensus-node"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'In swarm {{ $labels.swarm }}, too few approvers can vote under {{ $value }} of the policies'
          description: 'Tickets that need their votes cannot be approved. The log of each member names the policy.'
          runbook: https://concordat.example/docs/operating/alerts.md#policyunsatisfiable
