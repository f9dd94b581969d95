rule_files:
  - ../rules/*.yml
evaluation_interval: 15s
group_eval_order: [concordat-recording]
tests:
  - name: one of four members is down for a long time
    interval: 15s
    input_series:
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n0"}', values: '1x8 0x40' }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="healthy"}',
          values: '4x8 3x40',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="unreachable"}',
          values: '0x8 1x40',
        }
      - { series: 'up{swarm="s", service="consensus-node", node="n0"}', values: '1x48' }
      - { series: 'up{swarm="s", service="consensus-node", node="n1"}', values: '1x8 0x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="MemberDown"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="MemberDown"}', value: 1 }
          - { labels: '{alertname="NoFaultMargin"}', value: 1 }

  - name: a member's clock is wrong, and three of four members report it
    interval: 15s
    input_series:
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="wrong-clock"}',
          values: '0x40',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n1", state="wrong-clock"}',
          values: '0x8 1x40',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n2", state="wrong-clock"}',
          values: '0x8 1x40',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n3", state="wrong-clock"}',
          values: '0x8 1x40',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="ClockWrong"}', value: 1 }

  - name: a member has disappeared from service discovery
    interval: 15s
    input_series:
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="unreachable"}',
          values: '0x8 1x40',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n1", state="unreachable"}',
          values: '0x8 1x40',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n2", state="unreachable"}',
          values: '0x8 1x40',
        }
      - { series: 'up{swarm="s", service="consensus-node", node="n0"}', values: '1x48' }
      - { series: 'up{swarm="s", service="consensus-node", node="n1"}', values: '1x48' }
      - { series: 'up{swarm="s", service="consensus-node", node="n2"}', values: '1x48' }
      - { series: 'up{swarm="s", service="consensus-node", node="n3"}', values: '1x8 stale' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="MemberMissing"}', value: 1 }

  - name: a swarm of one member never had a fault margin
    interval: 15s
    input_series:
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n0"}', values: '0x60' }
      - { series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="healthy"}', values: '1x60' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []

  - name: a member is running but not ready
    interval: 15s
    input_series:
      - { series: 'consensus_ready{swarm="s", service="consensus-node", node="n0"}', values: '1x8 0x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="MemberNotReady"}', value: 1 }

  - name: a member falls behind
    interval: 15s
    input_series:
      - { series: 'consensus_behind_sequences{swarm="s", service="consensus-node", node="n0"}', values: '0+100x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="MemberBehind"}', value: 1 }

  - name: a member falls behind for a moment
    interval: 15s
    input_series:
      - {
          series: 'consensus_behind_sequences{swarm="s", service="consensus-node", node="n0"}',
          values: '0 0 900 900 900 0x40',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []

  - name: the disk takes a fifth of a second
    interval: 15s
    input_series:
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n0", le="0.1"}',
          values: '0x60',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n0", le="0.2"}',
          values: '0+50x60',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n0", le="+Inf"}',
          values: '0+50x60',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - { labels: '{alertname="FsyncSlow"}', value: 1 }

  - name: the event loop is blocked for half a second at a time
    interval: 15s
    input_series:
      - { series: 'nodejs_eventloop_lag_p99_seconds{swarm="s", service="consensus-node", node="n0"}', values: '0.5x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="EventLoopLagging"}', value: 1 }

  - name: nine of ten file descriptors are open
    interval: 15s
    input_series:
      - { series: 'process_open_fds{swarm="s", service="consensus-node", node="n0"}', values: '900x40' }
      - { series: 'process_max_fds{swarm="s", service="consensus-node", node="n0"}', values: '1000x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="DescriptorsRunningOut"}', value: 1 }

  - name: one member rejects new writes, and another does not
    interval: 15s
    input_series:
      - { series: 'storage_rejecting_writes{swarm="s", service="consensus-node", node="n0"}', values: '1x12' }
      - { series: 'storage_rejecting_writes{swarm="s", service="consensus-node", node="n1"}', values: '0x12' }
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="DiskRejectsWrites", node="n0"}', value: 1 }

  - name: a large disk has 9 % free, a small one 200 MB, and a third one 11 %
    interval: 15s
    input_series:
      - { series: 'storage_free_bytes{swarm="s", service="consensus-node", node="n0"}', values: '9000000000x40' }
      - { series: 'storage_size_bytes{swarm="s", service="consensus-node", node="n0"}', values: '100000000000x40' }
      - { series: 'storage_free_bytes{swarm="s", service="consensus-node", node="n1"}', values: '200000000x40' }
      - { series: 'storage_size_bytes{swarm="s", service="consensus-node", node="n1"}', values: '1000000000x40' }
      - { series: 'storage_free_bytes{swarm="s", service="consensus-node", node="n2"}', values: '11000000000x40' }
      - { series: 'storage_size_bytes{swarm="s", service="consensus-node", node="n2"}', values: '100000000000x40' }
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="DiskNearlyFull", node="n0"}', value: 1 }
          - { labels: '{alertname="DiskNearlyFull", node="n1"}', value: 1 }

  - name: log time is ahead of one clock, and for two minutes of all clocks
    interval: 15s
    input_series:
      - {
          series: 'consensus_log_time_ahead_seconds{swarm="s", service="consensus-node", node="n0"}',
          values: '0x8 150-15x8 0x8',
        }
      - {
          series: 'consensus_log_time_ahead_seconds{swarm="s", service="consensus-node", node="n1"}',
          values: '0x8 150-15x8 0x8',
        }
      - {
          series: 'consensus_log_time_ahead_seconds{swarm="s", service="consensus-node", node="n2"}',
          values: '0x8 150-15x8 0x8',
        }
      - { series: 'consensus_log_time_ahead_seconds{swarm="s", service="consensus-node", node="n3"}', values: '900x26' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="LogTimeAhead"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []

  - name: a member fails to execute a batch, and resumes with a corrected build
    interval: 15s
    input_series:
      - {
          series: 'consensus_failed_sequence{swarm="s", service="consensus-node", node="n0"}',
          values: '0x8 17x16 0x16',
        }
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="ExecutionFailed", node="n0"}', value: 1 }
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: two of four members compute another state, and the others report it later
    interval: 15s
    input_series:
      - {
          series: 'consensus_split_sequence{swarm="s", service="consensus-node", node="n0", sides="n0 (0.5), n1 (0.5) versus n2 (0.6.0), n3 (0.6.0)"}',
          values: '12345664x40',
        }
      - { series: 'consensus_split_sequence{swarm="s", service="consensus-node", node="n1"}', values: '0x15 stale' }
      - {
          series: 'consensus_split_sequence{swarm="s", service="consensus-node", node="n1", sides="n0 (0.5), n1 (0.5) versus n2 (0.6.0), n3 (0.6.0)"}',
          values: '_x16 12345664x24',
        }
      - { series: 'consensus_split_sequence{swarm="s", service="consensus-node", node="n2"}', values: '0x15 stale' }
      - {
          series: 'consensus_split_sequence{swarm="s", service="consensus-node", node="n2", sides="n0 (0.5), n1 (0.5) versus n2 (0.6.0), n3 (0.6.0)"}',
          values: '_x16 12345664x24',
        }
      - { series: 'consensus_split_sequence{swarm="s", service="consensus-node", node="n3"}', values: '0x15 stale' }
      - {
          series: 'consensus_split_sequence{swarm="s", service="consensus-node", node="n3", sides="n0 (0.5), n1 (0.5) versus n2 (0.6.0), n3 (0.6.0)"}',
          values: '_x16 12345664x24',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="StatesDiffer"}', value: 1 }
    alert_rule_test:
      - eval_time: 6m
        alertname: StatesDiffer
        exp_alerts:
          - exp_labels: { severity: critical, swarm: s, sides: 'n0 (0.5), n1 (0.5) versus n2 (0.6.0), n3 (0.6.0)' }
            exp_annotations:
              summary: 'The members of swarm s have different states after sequence 12345664'
              description: 'No state has a quorum, and results since the last stable checkpoint may be wrong: n0 (0.5), n1 (0.5) versus n2 (0.6.0), n3 (0.6.0).'
              runbook: https://concordat.example/docs/operating/alerts.md#statesdiffer
