groups:
  - name: concordat-guards
    rules:
      - alert: GuardDown
        expr: up{service=~"orchestrator|security-monitor|validator|memory-logger"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Guard {{ $labels.node }} does not answer'
          description: 'Members decide without it; what it watches for goes unseen.'
          runbook: https://concordat.example/docs/operating/alerts.md#guarddown
      - alert: LogDamaged
        expr: audit_log_damaged == 1
        labels:
          severity: critical
        annotations:
          summary: 'The log of {{ $labels.node }} is not the one that was written'
          description: 'Somebody or something changed it. Nothing more is written to it.'
          runbook: https://concordat.example/docs/operating/alerts.md#logdamaged
      - alert: LogNotWitnessed
        expr: audit_log_unwitnessed_seconds > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The members have witnessed nothing of the log of {{ $labels.node }} for {{ $value | humanizeDuration }}'
          description: 'Until they do, whoever holds its key could rewrite its newest entries.'
          runbook: https://concordat.example/docs/operating/alerts.md#lognotwitnessed
      - alert: AppointmentEnding
        expr: guard_appointment_end_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The appointment of {{ $labels.node }} ends in {{ $value | humanizeDuration }}'
          description: 'Afterwards nobody believes what this guard says.'
          runbook: https://concordat.example/docs/operating/alerts.md#appointmentending
