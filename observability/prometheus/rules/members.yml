groups:
  - name: concordat-members
    rules:
      - alert: NoFaultMargin
        expr: >-
          swarm:consensus_fault_margin:median == 0
          and on (swarm) max by (swarm) (sum by (swarm, node) (consensus_members{swarm!="", service="consensus-node"})) >= 4
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Swarm {{ $labels.swarm }} cannot tolerate another member failure'
          description: 'The swarm still decides requests, but will stop if one more member fails.'
          runbook: https://concordat.example/docs/operating/alerts.md#nofaultmargin
      - alert: ExecutionFailed
        expr: consensus_failed_sequence{swarm!="", service="consensus-node"} > 0
        labels:
          severity: critical
        annotations:
          summary: 'Member {{ $labels.node }} has halted, because it could not execute a decided batch'
          description: 'The member serves health and snapshots, but does not vote. Its log names the sequence and the request.'
          runbook: https://concordat.example/docs/operating/alerts.md#executionfailed
      # Most members must report a split, so that one member cannot raise this alert with false metrics.
      - alert: StatesDiffer
        expr: >-
          max by (swarm, sides) (consensus_split_sequence{swarm!="", service="consensus-node"} > 0)
          and on (swarm) quantile by (swarm) (0.5, consensus_split_sequence{swarm!="", service="consensus-node"} > bool 0) > 0.5
        labels:
          severity: critical
        annotations:
          summary: 'The members of swarm {{ $labels.swarm }} have different states after sequence {{ $value | printf "%.0f" }}'
          description: 'No state has a quorum, and results since the last stable checkpoint may be wrong: {{ $labels.sides }}.'
          runbook: https://concordat.example/docs/operating/alerts.md#statesdiffer
      - alert: MemberDown
        expr: up{swarm!="", service="consensus-node"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.node }} is not responding'
          description: 'Prometheus cannot scrape the member. The process is down, or the network path to it is broken.'
          runbook: https://concordat.example/docs/operating/alerts.md#memberdown
      # With DNS or Kubernetes discovery, the `up` series disappears with the member, so MemberDown cannot fire.
      - alert: MemberMissing
        expr: >-
          quantile by (swarm) (0.5, consensus_members{swarm!="", service="consensus-node", state="unreachable"}) >= 1
          unless on (swarm) up{swarm!="", service="consensus-node"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} members of swarm {{ $labels.swarm }} are unreachable for the other members'
          description: 'MemberDown is not firing, so either these members have left service discovery, or only Prometheus can reach them.'
          runbook: https://concordat.example/docs/operating/alerts.md#membermissing
      - alert: ClockWrong
        expr: quantile by (swarm) (0.5, consensus_members{swarm!="", service="consensus-node", state="wrong-clock"}) >= 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} members of swarm {{ $labels.swarm }} are not voting because their clocks are wrong'
          description: 'These members reject the timestamps that the others propose. Each of them counts as a failed member.'
          runbook: https://concordat.example/docs/operating/alerts.md#clockwrong
      - alert: LogTimeAhead
        expr: quantile by (swarm) (0.5, consensus_log_time_ahead_seconds{swarm!="", service="consensus-node"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The log time of swarm {{ $labels.swarm }} is {{ $value | humanizeDuration }} ahead of the clocks'
          description: 'Until the clocks reach log time, budget windows, receipts and client records do not expire.'
          runbook: https://concordat.example/docs/operating/alerts.md#logtimeahead
      - alert: MemberNotReady
        expr: consensus_ready{swarm!="", service="consensus-node"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.node }} is not ready'
          description: 'The member is running, but it is not voting, cannot reach a quorum, or is behind.'
          runbook: https://concordat.example/docs/operating/alerts.md#membernotready
      - alert: MemberBehind
        expr: consensus_behind_sequences{swarm!="", service="consensus-node"} > 500
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.node }} is {{ $value }} sequences behind'
          description: 'The other members have executed decisions that this member has not executed yet.'
          runbook: https://concordat.example/docs/operating/alerts.md#memberbehind
      - alert: FsyncSlow
        expr: node:storage_fsync_seconds:p99_5m > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The disk of {{ $labels.node }} takes {{ $value | humanizeDuration }} to sync a group of votes'
          description: 'A member sends a vote only after it is on disk, so a slow disk delays decisions.'
          runbook: https://concordat.example/docs/operating/alerts.md#fsyncslow
      - alert: EventLoopLagging
        expr: >-
          nodejs_eventloop_lag_p99_seconds{swarm!="", service=~"consensus-node|orchestrator|security-monitor|validator|memory-logger"} > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The event loop of {{ $labels.node }} lags by {{ $value | humanizeDuration }}'
          description: 'The process is overloaded or paused, so its heartbeats and votes are late.'
          runbook: https://concordat.example/docs/operating/alerts.md#eventlooplagging
      - alert: DescriptorsRunningOut
        expr: >-
          process_open_fds{swarm!="", service=~"consensus-node|orchestrator|security-monitor|validator|memory-logger"}
          / process_max_fds{swarm!="", service=~"consensus-node|orchestrator|security-monitor|validator|memory-logger"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} has {{ $value | humanizePercentage }} of its file descriptors open'
          description: 'At the limit, the process cannot open connections or files, and a member stops.'
          runbook: https://concordat.example/docs/operating/alerts.md#descriptorsrunningout
      - alert: DiskNearlyFull
        expr: >-
          storage_free_bytes{swarm!="", service=~"consensus-node|memory-logger"} < 0.1 * storage_size_bytes{swarm!="", service=~"consensus-node|memory-logger"}
          or storage_free_bytes{swarm!="", service=~"consensus-node|memory-logger"} < 256 * 1024 * 1024
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The disk of {{ $labels.node }} has {{ $value | humanize1024 }}B free'
          description: 'The process stops when the disk of its data directory is full.'
          runbook: https://concordat.example/docs/operating/alerts.md#disknearlyfull

      - alert: DiskRejectsWrites
        expr: storage_rejecting_writes{swarm!="", service="consensus-node"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} rejects new writes because its disk is nearly full'
          description: 'The member still votes and stores decisions, and stops when its reserve is used up.'
          runbook: https://concordat.example/docs/operating/alerts.md#diskrejectswrites
