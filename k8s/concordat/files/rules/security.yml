groups:
  - name: concordat-security
    rules:
      - alert: MisbehaviourProven
        expr: max by (swarm) (consensus_members{state="byzantine"}) > 0 or sum by (swarm) (increase(byzantine_detections[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: 'A member of swarm {{ $labels.swarm }} is proven to lie'
          description: 'Somebody signed two contents for one place with the key of a member.'
          runbook: https://concordat.example/docs/operating/alerts.md#misbehaviourproven
      - alert: ThreatActive
        expr: sum by (swarm, node) (security_monitor_active_threats{level=~"high|critical"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} serious threats to swarm {{ $labels.swarm }}'
          description: 'The security monitor sees what looks like an attack.'
          runbook: https://concordat.example/docs/operating/alerts.md#threatactive
      - alert: CountermeasureFailed
        expr: sum by (swarm, action) (increase(orchestrator_failed_countermeasures_total[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Countermeasure {{ $labels.action }} came to nothing'
          description: 'The orchestrator asked the members for it, and too few agreed or answered.'
          runbook: https://concordat.example/docs/operating/alerts.md#countermeasurefailed
      - alert: ForgedMessages
        expr: sum by (swarm, node, code) (increase(consensus_rejections_total{code=~"bad_signature|malformed|bad_share|bad_chunk|inauthentic_request"}[10m])) > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} refuses messages as {{ $labels.code }}'
          description: 'Somebody sends what no member would: a forger, or a damaged or wrongly configured sender.'
          runbook: https://concordat.example/docs/operating/alerts.md#forgedmessages
      - alert: InboxOverflowing
        expr: sum by (swarm, node, lane) (increase(consensus_inbox_overflows_total[5m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} drops messages of its {{ $labels.lane }} lane'
          description: 'A sender says more than its share, or the member cannot keep up.'
          runbook: https://concordat.example/docs/operating/alerts.md#inboxoverflowing
      - alert: SharesFaulty
        expr: sum by (swarm, node) (increase(swarm_key_faults_total[1h]) + on (swarm, service, node) group_left () sum by (swarm, service, node) (increase(ballot_faults_total[1h]))) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} got parts of a shared key or votes that do not hold'
          description: 'Some member gives wrong parts. Keys and results stand all the same.'
          runbook: https://concordat.example/docs/operating/alerts.md#sharesfaulty
      - alert: BallotStuck
        expr: max by (swarm) (ballots{stage="closed"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A closed ballot of swarm {{ $labels.swarm }} has no result'
          description: 'Too few members with a share of its key answer.'
          runbook: https://concordat.example/docs/operating/alerts.md#ballotstuck
