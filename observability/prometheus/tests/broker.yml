rule_files:
  - ../rules/*.yml
evaluation_interval: 15s
group_eval_order: [concordat-recording]
tests:
  - name: the broker is unreachable
    interval: 15s
    input_series:
      - { series: 'bus_connected{swarm="s", service="consensus-node", node="n0"}', values: '1x8 0x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="BrokerUnreachable"}', value: 1 }

  - name: messages are dropped
    interval: 15s
    input_series:
      - {
          series: 'bus_dropped_messages_total{swarm="s", service="consensus-node", node="n0", reason="overflow"}',
          values: '0x8 7x60',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="BrokerDrops"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []

  - name: the connection is lost repeatedly
    interval: 15s
    input_series:
      - { series: 'bus_reconnects_total{swarm="s", service="consensus-node", node="n0"}', values: '0+1x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="BrokerReconnects"}', value: 1 }

  - name: one certificate expires in a week and another in a month, and a process without one raises no alert
    interval: 15s
    input_series:
      - {
          series: 'tls_certificate_end_timestamp_seconds{swarm="s", service="consensus-node", node="n0", use="http"}',
          values: '604800x300',
        }
      - {
          series: 'tls_certificate_end_timestamp_seconds{swarm="s", service="consensus-node", node="n1", use="http"}',
          values: '2592000x300',
        }
      - {
          series: 'tls_certificate_end_timestamp_seconds{swarm="s", service="consensus-node", node="n1", use="nats"}',
          values: '0x300',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 62m
        exp_samples:
          - { labels: '{alertname="CertificateEnding"}', value: 1 }

  - name: the broker's certificate expires after 70 minutes
    interval: 15s
    input_series:
      - {
          series: 'tls_certificate_end_timestamp_seconds{swarm="s", service="consensus-node", node="n0", use="broker"}',
          values: '4200x300',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 69m
        exp_samples:
          - { labels: '{alertname="CertificateEnding"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 71m
        exp_samples:
          - { labels: '{alertname="CertificateExpired"}', value: 1 }
