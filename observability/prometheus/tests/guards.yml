rule_files:
  - ../rules/*.yml
evaluation_interval: 15s
group_eval_order: [concordat-recording]
tests:
  - name: a guard is down
    interval: 15s
    input_series:
      - { series: 'up{swarm="s", service="memory-logger", node="log"}', values: '1x8 0x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="GuardDown"}', value: 1 }

  - name: the audit log was modified
    interval: 15s
    input_series:
      - { series: 'audit_log_damaged{swarm="s", service="memory-logger", node="log"}', values: '0x8 1x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="LogDamaged"}', value: 1 }

  - name: the logger does not log, and then continues
    interval: 1m
    input_series:
      - { series: 'audit_log_stopped{swarm="s", service="memory-logger", node="log"}', values: '0x2 1x15 0x10' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="LogNotWritten"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: []

  - name: the logger's target disappears, and then returns
    interval: 1m
    input_series:
      - { series: 'audit_log_size{swarm="s", service="memory-logger", node="log"}', values: '7x2 stale _x15 7x10' }
      - { series: 'up{swarm="s", service="consensus-node", node="n0"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="LogNotWritten"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: []

  - name: a whole swarm is removed
    interval: 1m
    input_series:
      - { series: 'audit_log_size{swarm="s", service="memory-logger", node="log"}', values: '7x2 stale' }
      - { series: 'up{swarm="s", service="consensus-node", node="n0"}', values: '1x2 stale' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="LogNotWritten"})
        eval_time: 12m
        exp_samples: []

  - name: a swarm has no logger
    interval: 1m
    input_series:
      - { series: 'up{swarm="s", service="consensus-node", node="n0"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: the audit log drops decisions early
    interval: 1m
    input_series:
      - {
          series: 'audit_log_dropped_early_total{class="routine", swarm="s", service="memory-logger", node="log"}',
          values: '0x4 9000x70',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="LogRetentionShortened"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: []

  - name: the audit log drops tickets early
    interval: 1m
    input_series:
      - {
          series: 'audit_log_dropped_early_total{class="ticket", swarm="s", service="memory-logger", node="log"}',
          values: '0x4 3x70',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="LogArchiveFull"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: []

  - name: the memory logger records a gap before its first scrape
    interval: 1m
    input_series:
      - {
          series: 'audit_log_entries_total{kind="gap", swarm="s", service="memory-logger", node="log"}',
          values: '1x75',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="LogHasGap"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: []

  - name: the members stop witnessing the audit log
    interval: 15s
    input_series:
      - { series: 'audit_log_unwitnessed_seconds{swarm="s", service="memory-logger", node="log"}', values: '0+15x60' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="LogNotWitnessed"}', value: 1 }

  - name: one appointment expires in a week and another in a month
    interval: 15s
    input_series:
      - {
          series: 'guard_appointment_end_timestamp_seconds{swarm="s", service="memory-logger", node="log"}',
          values: '604800x300',
        }
      - {
          series: 'guard_appointment_end_timestamp_seconds{swarm="s", service="orchestrator", node="orchestrator"}',
          values: '2592000x300',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 62m
        exp_samples:
          - { labels: '{alertname="AppointmentEnding"}', value: 1 }
