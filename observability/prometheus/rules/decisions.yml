groups:
  - name: concordat-decisions
    rules:
      # The second condition covers a swarm with no running member, which reports no fault margin. With DNS or Kubernetes discovery,
      # the `up` series disappears too, so the rule looks back one day.
      - alert: QuorumLost
        expr: >-
          swarm:consensus_fault_margin:median < 0
          or group by (swarm) (last_over_time(up{swarm!="", service="consensus-node"}[1d]))
          unless on (swarm) up{swarm!="", service="consensus-node"} == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'Swarm {{ $labels.swarm }} has no quorum'
          description: 'Most members cannot reach a quorum, or no member responds. No data is lost, but no new requests are decided.'
          runbook: https://concordat.example/docs/operating/alerts.md#quorumlost
      - alert: DecisionsStalled
        expr: >-
          quantile by (swarm) (0.5, consensus_pool_requests{swarm!="", service="consensus-node"}) > 0
          and quantile by (swarm) (0.5, increase(byzantine_consensus_rounds{swarm!="", service="consensus-node"}[2m])) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Swarm {{ $labels.swarm }} is not deciding although requests are waiting'
          description: 'Most members have pending requests and have seen no decision for two minutes.'
          runbook: https://concordat.example/docs/operating/alerts.md#decisionsstalled
      - alert: SuccessRateLow
        expr: swarm:consensus_success:ratio_rate5m < 0.95
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Only {{ $value | humanizePercentage }} of the requests of swarm {{ $labels.swarm }} are decided'
          description: 'More than 5 % of the ordered requests expired, were rejected or were invalid.'
          runbook: https://concordat.example/docs/operating/alerts.md#successratelow
      - alert: DecisionsSlow
        expr: swarm:consensus_latency_seconds:mean5m > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Decisions of swarm {{ $labels.swarm }} take {{ $value | humanizeDuration }} on average'
          description: 'The mean time from the arrival of a request at a member to its decision is above one second.'
          runbook: https://concordat.example/docs/operating/alerts.md#decisionsslow
      # A slow leader can keep deciding some requests while the others wait. The median ignores a member that lies.
      - alert: RequestsWaitTooLong
        expr: >-
          quantile by (swarm) (0.5, consensus_oldest_wait_seconds{swarm!="", service="consensus-node"}
          / consensus_wait_limit_seconds{swarm!="", service="consensus-node"}) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Requests wait too long in swarm {{ $labels.swarm }}'
          description: 'Most members have a request that has waited longer than the replacement of a leader takes.'
          runbook: https://concordat.example/docs/operating/alerts.md#requestswaittoolong
      - alert: LeaderFlapping
        expr: |
          max by (swarm) (increase(byzantine_view_changes{swarm!="", service="consensus-node"}[10m])) > 5
          and on (swarm) (
            max by (swarm) (consensus_engine{swarm!="", service="consensus-node", engine="pbft"}) == 1
            or sum by (swarm) (consensus_members{swarm!="", service="consensus-node", state!="healthy"}) == 0
          )
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Swarm {{ $labels.swarm }} had {{ $value | humanize }} view changes in ten minutes'
          description: 'Members keep replacing the leader. With HotStuff, view changes are expected while a member is down, so only MemberDown fires in that case.'
          runbook: https://concordat.example/docs/operating/alerts.md#leaderflapping
      - alert: PoolNearlyFull
        expr: consensus_pool_used_ratio{swarm!="", service="consensus-node"} > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The request pool of {{ $labels.node }} is {{ $value | humanizePercentage }} full'
          description: 'When the pool is full, the member rejects new requests.'
          runbook: https://concordat.example/docs/operating/alerts.md#poolnearlyfull
      # All members have the same client table. The median ignores a member that lags or reports false values.
      - alert: ClientTableNearlyFull
        expr: quantile by (swarm) (0.5, consensus_clients_used_ratio{swarm!="", service="consensus-node"}) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The client table of swarm {{ $labels.swarm }} is {{ $value | humanizePercentage }} full'
          description: 'When the client table is full, members reject new clients until older records expire.'
          runbook: https://concordat.example/docs/operating/alerts.md#clienttablenearlyfull
