groups:
  - name: concordat-decisions
    rules:
      # A swarm of which nothing is there says nothing either, and where members are found by name or by Kubernetes `up` goes with them.
      - alert: QuorumLost
        expr: >-
          swarm:consensus_fault_margin:median < 0
          or group by (swarm) (last_over_time(up{service="consensus-node"}[1d])) unless on (swarm) up{service="consensus-node"} == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'Swarm {{ $labels.swarm }} has no quorum'
          description: 'Most members reach too few others to decide, or none answers. Nothing is lost, and nothing is decided.'
          runbook: https://concordat.example/docs/operating/alerts.md#quorumlost
      - alert: DecisionsStalled
        expr: quantile by (swarm) (0.5, consensus_pool_requests) > 0 and quantile by (swarm) (0.5, increase(byzantine_consensus_rounds[2m])) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Swarm {{ $labels.swarm }} decides nothing though requests wait'
          description: 'Requests wait at most members, and for two minutes most of them have seen no decision.'
          runbook: https://concordat.example/docs/operating/alerts.md#decisionsstalled
      - alert: SuccessRateLow
        expr: swarm:consensus_success:ratio_rate5m < 0.95
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Only {{ $value | humanizePercentage }} of the requests of swarm {{ $labels.swarm }} are decided'
          description: 'More than 5 % of what was ordered expired, was refused or was invalid.'
          runbook: https://concordat.example/docs/operating/alerts.md#successratelow
      - alert: DecisionsSlow
        expr: swarm:consensus_latency_seconds:mean5m > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Decisions of swarm {{ $labels.swarm }} take {{ $value | humanizeDuration }} on average'
          description: 'From the arrival of a request at a member to its decision.'
          runbook: https://concordat.example/docs/operating/alerts.md#decisionsslow
      - alert: LeaderFlapping
        expr: |
          max by (swarm) (increase(byzantine_view_changes[10m])) > 5
          and on (swarm) (
            max by (swarm) (consensus_engine{engine="pbft"}) == 1
            or sum by (swarm) (consensus_members{state!="healthy"}) == 0
          )
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Swarm {{ $labels.swarm }} gave up {{ $value | humanize }} views in ten minutes'
          description: 'Leaders are given up again and again. With HotStuff a member that is down costs views by design; then MemberDown says it alone.'
          runbook: https://concordat.example/docs/operating/alerts.md#leaderflapping
      - alert: PoolNearlyFull
        expr: consensus_pool_used_ratio > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The pool of {{ $labels.node }} is {{ $value | humanizePercentage }} full'
          description: 'New requests will be refused when it is full.'
          runbook: https://concordat.example/docs/operating/alerts.md#poolnearlyfull
      # All members have the same table: the median ignores one that lags or lies.
      - alert: ClientTableNearlyFull
        expr: quantile by (swarm) (0.5, consensus_clients_used_ratio) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The client table of swarm {{ $labels.swarm }} is {{ $value | humanizePercentage }} full'
          description: 'When it is full, members refuse new clients until older records expire.'
          runbook: https://concordat.example/docs/operating/alerts.md#clienttablenearlyfull
