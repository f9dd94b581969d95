groups:
  - name: concordat-broker
    rules:
      - alert: BrokerUnreachable
        expr: bus_connected{swarm!="", service=~"consensus-node|orchestrator|security-monitor|validator|memory-logger"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} has no connection to the broker'
          description: 'The process can neither send nor receive messages.'
          runbook: https://concordat.example/docs/operating/alerts.md#brokerunreachable
      - alert: BrokerDrops
        expr: >-
          sum by (swarm, node, reason) (increase(bus_dropped_messages_total{swarm!="", service=~"consensus-node|orchestrator|security-monitor|validator|memory-logger"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} dropped messages: {{ $labels.reason }}'
          description: 'Dropped messages are not resent. Members request the missing ones again if they need them.'
          runbook: https://concordat.example/docs/operating/alerts.md#brokerdrops
      - alert: BrokerReconnects
        expr: >-
          sum by (swarm, node) (increase(bus_reconnects_total{swarm!="", service=~"consensus-node|orchestrator|security-monitor|validator|memory-logger"}[15m])) > 3
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} reconnected to the broker {{ $value | humanize }} times in 15 minutes'
          description: 'The network path to the broker is unstable, or the broker keeps restarting.'
          runbook: https://concordat.example/docs/operating/alerts.md#brokerreconnects
      - alert: CertificateEnding
        expr: >-
          (tls_certificate_end_timestamp_seconds{swarm!="", service=~"consensus-node|orchestrator|security-monitor|validator|memory-logger"} > time()) - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The TLS certificate of {{ $labels.node }} for {{ $labels.use }} expires in {{ $value | humanizeDuration }}'
          description: 'After it expires, clients that verify certificates cannot connect to the process, or the process cannot reconnect to the broker.'
          runbook: https://concordat.example/docs/operating/alerts.md#certificateending
      - alert: CertificateExpired
        expr: >-
          (tls_certificate_end_timestamp_seconds{swarm!="", service=~"consensus-node|orchestrator|security-monitor|validator|memory-logger"} > 0) <= time()
        labels:
          severity: critical
        annotations:
          summary: 'The TLS certificate of {{ $labels.node }} for {{ $labels.use }} has expired'
          description: 'Open connections still work, but every new connection that needs the certificate fails.'
          runbook: https://concordat.example/docs/operating/alerts.md#certificateexpired
