groups:
  - name: concordat-members
    rules:
      - alert: NoFaultMargin
        expr: swarm:consensus_fault_margin:median == 0 and on (swarm) max by (swarm) (sum by (swarm, node) (consensus_members)) >= 4
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'No further member of swarm {{ $labels.swarm }} may fail'
          description: 'Decisions go on, and stop with the next failure.'
          runbook: https://concordat.example/docs/operating/alerts.md#nofaultmargin
      - alert: MemberDown
        expr: up{service="consensus-node"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.node }} does not answer'
          description: 'Prometheus cannot read its metrics: the process is down, or the network between them.'
          runbook: https://concordat.example/docs/operating/alerts.md#memberdown
      # Where members are found by name or by Kubernetes, `up` goes with the member.
      - alert: MemberMissing
        expr: quantile by (swarm) (0.5, consensus_members{state="unreachable"}) >= 1 unless on (swarm) up{service="consensus-node"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} members of swarm {{ $labels.swarm }} are not heard by the others'
          description: 'Prometheus does not know of them any more, or reaches them where the others do not.'
          runbook: https://concordat.example/docs/operating/alerts.md#membermissing
      - alert: ClockWrong
        expr: quantile by (swarm) (0.5, consensus_members{state="wrong-clock"}) >= 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} members of swarm {{ $labels.swarm }} vote for nothing, for their clocks are wrong'
          description: 'They refuse what the others propose. The swarm bears as many failures less.'
          runbook: https://concordat.example/docs/operating/alerts.md#clockwrong
      - alert: MemberNotReady
        expr: consensus_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.node }} does not take part'
          description: 'It runs, and does not vote, does not reach a quorum or is behind.'
          runbook: https://concordat.example/docs/operating/alerts.md#membernotready
      - alert: MemberBehind
        expr: consensus_behind_sequences > 500
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.node }} is {{ $value }} sequences behind'
          description: 'The others have executed what it has not.'
          runbook: https://concordat.example/docs/operating/alerts.md#memberbehind
      - alert: FsyncSlow
        expr: node:storage_fsync_seconds:p99_5m > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The disk of {{ $labels.node }} takes {{ $value | humanizeDuration }} for a group of votes'
          description: 'No vote leaves before it is on the disk: each decision waits for it.'
          runbook: https://concordat.example/docs/operating/alerts.md#fsyncslow
      - alert: EventLoopLagging
        expr: nodejs_eventloop_lag_p99_seconds > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} is late by {{ $value | humanizeDuration }}'
          description: 'The process does not get to its work in time: heartbeats and votes are late.'
          runbook: https://concordat.example/docs/operating/alerts.md#eventlooplagging
      - alert: DescriptorsRunningOut
        expr: process_open_fds / process_max_fds > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} has {{ $value | humanizePercentage }} of its file descriptors open'
          description: 'Without a free one it can open no connection and no file, and a member stops.'
          runbook: https://concordat.example/docs/operating/alerts.md#descriptorsrunningout
