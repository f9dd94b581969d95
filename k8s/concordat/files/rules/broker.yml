groups:
  - name: concordat-broker
    rules:
      - alert: BrokerUnreachable
        expr: bus_connected == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} has no connection to the broker'
          description: 'It hears nobody, and nobody hears it.'
          runbook: https://concordat.example/docs/operating/alerts.md#brokerunreachable
      - alert: BrokerDrops
        expr: sum by (swarm, node, reason) (increase(bus_dropped_messages_total[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} dropped messages: {{ $labels.reason }}'
          description: 'What is dropped is lost; members ask again for what they need.'
          runbook: https://concordat.example/docs/operating/alerts.md#brokerdrops
      - alert: BrokerReconnects
        expr: sum by (swarm, node) (increase(bus_reconnects_total[15m])) > 3
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} lost the broker {{ $value | humanize }} times in a quarter of an hour'
          description: 'The way to the broker is bad, or the broker restarts again and again.'
          runbook: https://concordat.example/docs/operating/alerts.md#brokerreconnects
      - alert: CertificateEnding
        expr: (tls_certificate_end_timestamp_seconds > 0) - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The certificate of {{ $labels.node }} for {{ $labels.use }} ends in {{ $value | humanizeDuration }}'
          description: 'Afterwards nobody who checks certificates connects to it, or the broker refuses it.'
          runbook: https://concordat.example/docs/operating/alerts.md#certificateending
