groups:
  - name: concordat-security
    rules:
      - alert: MisbehaviourProven
        expr: >-
          max by (swarm) (consensus_members{swarm!="", service="consensus-node", state="byzantine"}) > 0
          or sum by (swarm) (increase(byzantine_detections{swarm!="", service=~"consensus-node|validator"}[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: 'A member of swarm {{ $labels.swarm }} is proven to be Byzantine'
          description: 'The key of a member was used to sign contradictory messages.'
          runbook: https://concordat.example/docs/operating/alerts.md#misbehaviourproven
      - alert: ThreatActive
        expr: >-
          sum by (swarm, node) (security_monitor_active_threats{swarm!="", service="security-monitor", level=~"high|critical"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} serious threats to swarm {{ $labels.swarm }}'
          description: 'The security monitor reports a suspected attack of level high or critical.'
          runbook: https://concordat.example/docs/operating/alerts.md#threatactive
      - alert: CountermeasureFailed
        expr: >-
          sum by (swarm, action) (increase(orchestrator_failed_countermeasures_total{swarm!="", service="orchestrator"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Countermeasure {{ $labels.action }} failed'
          description: 'The orchestrator requested the countermeasure, but too few members agreed or responded.'
          runbook: https://concordat.example/docs/operating/alerts.md#countermeasurefailed
      - alert: ForgedMessages
        expr: >-
          sum by (swarm, node, code) (increase(consensus_rejections_total{swarm!="", service="consensus-node", code=~"bad_signature|malformed|bad_share|bad_chunk|inauthentic_request"}[10m])) > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} is rejecting messages with the code {{ $labels.code }}'
          description: 'An honest member never sends such messages. The sender is forging them, or is faulty or misconfigured.'
          runbook: https://concordat.example/docs/operating/alerts.md#forgedmessages
      - alert: InboxOverflowing
        expr: sum by (swarm, node, lane) (increase(consensus_inbox_overflows_total{swarm!="", service="consensus-node"}[5m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} is dropping messages from the {{ $labels.lane }} lane of its inbox'
          description: 'A sender is exceeding its share of the inbox, or the member cannot keep up.'
          runbook: https://concordat.example/docs/operating/alerts.md#inboxoverflowing
      - alert: SharesFaulty
        expr: >-
          sum by (swarm, node) (increase(swarm_key_faults_total{swarm!="", service="consensus-node"}[1h])
          + on (swarm, service, node) group_left () sum by (swarm, service, node) (increase(ballot_faults_total{swarm!="", service="consensus-node"}[1h]))) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} received invalid key shares, partial signatures or ballot votes'
          description: 'The invalid contributions were rejected. Shared keys and ballot results are not affected.'
          runbook: https://concordat.example/docs/operating/alerts.md#sharesfaulty
      - alert: BallotStuck
        expr: max by (swarm) (ballots{swarm!="", service="consensus-node", stage="closed"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A closed ballot of swarm {{ $labels.swarm }} has no result'
          description: 'Too few of the members that hold a share of the ballot key are responding.'
          runbook: https://concordat.example/docs/operating/alerts.md#ballotstuck
