groups:
  - name: concordat-guards
    rules:
      - alert: GuardDown
        expr: up{swarm!="", service=~"orchestrator|security-monitor|validator|memory-logger"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Guard {{ $labels.node }} is not responding'
          description: 'The members keep deciding, but the monitoring, response or logging that this guard provides has stopped.'
          runbook: https://concordat.example/docs/operating/alerts.md#guarddown
      - alert: LogDamaged
        expr: audit_log_damaged{swarm!="", service="memory-logger"} == 1
        labels:
          severity: critical
        annotations:
          summary: 'The audit log of {{ $labels.node }} was modified or damaged'
          description: 'The audit log differs from what the logger wrote or the members witnessed. `concordat status` names the entries.'
          runbook: https://concordat.example/docs/operating/alerts.md#logdamaged
      - alert: LogNotWritten
        # The second condition covers a logger that is frozen, or whose target has disappeared with its pod.
        expr: >-
          max by (swarm) (audit_log_stopped{swarm!="", service="memory-logger"}) == 1
          or ((count by (swarm) (last_over_time(audit_log_size{swarm!="", service="memory-logger"}[7d]))
          unless on (swarm) audit_log_size{swarm!="", service="memory-logger"})
          and on (swarm) up{swarm!="", service="consensus-node"} == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A memory logger of {{ $labels.swarm }} does not log'
          description: 'The members keep deciding, and delete old tickets and changes before the logger has recorded them.'
          runbook: https://concordat.example/docs/operating/alerts.md#lognotwritten
      - alert: LogNotWitnessed
        expr: audit_log_unwitnessed_seconds{swarm!="", service="memory-logger"} > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The members have not witnessed the audit log of {{ $labels.node }} for {{ $value | humanizeDuration }}'
          description: 'Until the members witness the newest entries, anyone who has the key of the logger could rewrite them.'
          runbook: https://concordat.example/docs/operating/alerts.md#lognotwitnessed
      - alert: LogRetentionShortened
        # The second condition covers a count that rose before the first scrape.
        expr: >-
          increase(audit_log_dropped_early_total{swarm!="", service="memory-logger", class=~"routine|report"}[1h]) > 0
          or (audit_log_dropped_early_total{swarm!="", service="memory-logger", class=~"routine|report"} > 0
          unless last_over_time(audit_log_dropped_early_total{swarm!="", service="memory-logger", class=~"routine|report"}[1d] offset 1h))
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} drops {{ $labels.class }} entries of the audit log before their retention time'
          description: 'The audit log has reached LOG_MEBIBYTES_MAX. Tickets, changes and evidence move to its archive.'
          runbook: https://concordat.example/docs/operating/alerts.md#logretentionshortened
      - alert: LogArchiveFull
        # The second condition covers a count that rose before the first scrape.
        expr: >-
          increase(audit_log_dropped_early_total{swarm!="", service="memory-logger", class!~"routine|report"}[1h]) > 0
          or (audit_log_dropped_early_total{swarm!="", service="memory-logger", class!~"routine|report"} > 0
          unless last_over_time(audit_log_dropped_early_total{swarm!="", service="memory-logger", class!~"routine|report"}[1d] offset 1h))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} drops {{ $labels.class }} entries of the audit log before their retention time'
          description: 'These entries alone exceed their part of ARCHIVE_MEBIBYTES_MAX. Export the log, and raise the limit.'
          runbook: https://concordat.example/docs/operating/alerts.md#logarchivefull
      - alert: LogHasGap
        # The second condition covers a count that rose before the first scrape.
        expr: >-
          increase(audit_log_entries_total{swarm!="", service="memory-logger", kind="gap"}[1h]) > 0
          or (audit_log_entries_total{swarm!="", service="memory-logger", kind="gap"} > 0
          unless last_over_time(audit_log_entries_total{swarm!="", service="memory-logger", kind="gap"}[1d] offset 1h))
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The audit log of {{ $labels.node }} has a new gap'
          description: 'The members had deleted decisions or changes before the memory logger fetched them.'
          runbook: https://concordat.example/docs/operating/alerts.md#loghasgap
      - alert: AppointmentEnding
        expr: >-
          guard_appointment_end_timestamp_seconds{swarm!="", service=~"orchestrator|security-monitor|memory-logger"} - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The appointment of {{ $labels.node }} expires in {{ $value | humanizeDuration }}'
          description: 'After the appointment expires, members and other guards reject the messages that this guard signs.'
          runbook: https://concordat.example/docs/operating/alerts.md#appointmentending
