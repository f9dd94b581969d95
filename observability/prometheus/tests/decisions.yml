rule_files:
  - ../rules/*.yml
evaluation_interval: 15s
group_eval_order: [concordat-recording]
tests:
  - name: no member reaches a quorum
    interval: 15s
    input_series:
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n0"}', values: '1x8 -1x20' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n1"}', values: '1x8 -1x20' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="QuorumLost"}', value: 1 }

  - name: one member is cut off, and the others decide
    interval: 15s
    input_series:
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n0"}', values: '-1x40' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n1"}', values: '1x40' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n2"}', values: '1x40' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n3"}', values: '1x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: no member is running
    interval: 15s
    input_series:
      - { series: 'up{swarm="s", service="consensus-node", node="n0"}', values: '1x8 0x40' }
      - { series: 'up{swarm="s", service="consensus-node", node="n1"}', values: '1x8 0x40' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n0"}', values: '1x8 stale' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n1"}', values: '1x8 stale' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="MemberDown"}', value: 2 }
          - { labels: '{alertname="QuorumLost"}', value: 1 }

  - name: all members have disappeared from service discovery
    interval: 15s
    input_series:
      - { series: 'up{swarm="s", service="consensus-node", node="n0"}', values: '1x8 stale' }
      - { series: 'up{swarm="s", service="consensus-node", node="n1"}', values: '1x8 stale' }
      - { series: 'up{swarm="other", service="consensus-node", node="n0"}', values: '1x400' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n0"}', values: '1x8 stale' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n1"}', values: '1x8 stale' }
    promql_expr_test:
      - expr: count by (alertname, swarm) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, swarm) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="QuorumLost", swarm="s"}', value: 1 }

  - name: one member reports a healthy swarm while three report problems
    interval: 15s
    input_series:
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n0"}', values: '2x40' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n1"}', values: '-1x40' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n2"}', values: '-1x40' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n3"}', values: '-1x40' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n0"}', values: '0x40' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n1"}', values: '3x40' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n2"}', values: '3x40' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n3"}', values: '3x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n0"}', values: '0+5x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n1"}', values: '40x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n2"}', values: '40x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n3"}', values: '40x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="DecisionsStalled"}', value: 1 }
          - { labels: '{alertname="QuorumLost"}', value: 1 }

  - name: only one member reports that nothing is decided
    interval: 15s
    input_series:
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n0"}', values: '3x40' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n1"}', values: '0x40' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n2"}', values: '0x40' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n3"}', values: '0x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n0"}', values: '40x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n1"}', values: '40x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n2"}', values: '40x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n3"}', values: '40x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: requests wait, and nothing is decided
    interval: 15s
    input_series:
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n0"}', values: '3x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n0"}', values: '0+5x8 40x30' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="DecisionsStalled"}', value: 1 }

  - name: nothing is decided because no requests are pending
    interval: 15s
    input_series:
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n0"}', values: '0x40' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n0"}', values: '40x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: one request in ten expires
    interval: 15s
    input_series:
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="decided"}',
          values: '0+90x60',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="expired"}',
          values: '0+10x60',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="duplicate"}',
          values: '0+500x60',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - { labels: '{alertname="SuccessRateLow"}', value: 1 }

  - name: one request in fifty expires
    interval: 15s
    input_series:
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="decided"}',
          values: '0+98x60',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="expired"}',
          values: '0+2x60',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []

  - name: decisions take two seconds
    interval: 15s
    input_series:
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n0"}', values: '0+20000x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n0"}', values: '0+10x60' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - { labels: '{alertname="DecisionsSlow"}', value: 1 }

  - name: one of four members falsely reports good values
    interval: 15s
    input_series:
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="decided"}',
          values: '0+90x60',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="expired"}',
          values: '0+10x60',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n0"}', values: '0+20000x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n0"}', values: '0+10x60' }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n1", outcome="decided"}',
          values: '0+90x60',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n1", outcome="expired"}',
          values: '0+10x60',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n1"}', values: '0+20000x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n1"}', values: '0+10x60' }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n2", outcome="decided"}',
          values: '0+90x60',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n2", outcome="expired"}',
          values: '0+10x60',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n2"}', values: '0+20000x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n2"}', values: '0+10x60' }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n3", outcome="decided"}',
          values: '0+90000x60',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n3"}', values: '0+1x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n3"}', values: '0+90000x60' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - { labels: '{alertname="DecisionsSlow"}', value: 1 }
          - { labels: '{alertname="SuccessRateLow"}', value: 1 }

  - name: one of four members falsely reports bad values
    interval: 15s
    input_series:
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="decided"}',
          values: '0+100x60',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n0"}', values: '0+200x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n0"}', values: '0+10x60' }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n1", outcome="decided"}',
          values: '0+100x60',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n1"}', values: '0+200x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n1"}', values: '0+10x60' }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n2", outcome="decided"}',
          values: '0+100x60',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n2"}', values: '0+200x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n2"}', values: '0+10x60' }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n3", outcome="decided"}',
          values: '0x60',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n3", outcome="expired"}',
          values: '0+90000x60',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n3"}', values: '0+90000000x60' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n3"}', values: '0+9000x60' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []

  - name: PBFT leaders are replaced repeatedly
    interval: 15s
    input_series:
      - { series: 'byzantine_view_changes{swarm="s", service="consensus-node", node="n0"}', values: '0+1x60' }
      - { series: 'consensus_engine{swarm="s", service="consensus-node", node="n0", engine="pbft"}', values: '1x60' }
      - {
          series: 'consensus_engine{swarm="s", service="consensus-node", node="n0", engine="hotstuff"}',
          values: '0x60',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - { labels: '{alertname="LeaderFlapping"}', value: 1 }

  - name: a HotStuff member is down, so view changes are expected
    interval: 15s
    input_series:
      - { series: 'byzantine_view_changes{swarm="s", service="consensus-node", node="n0"}', values: '0+9x60' }
      - { series: 'consensus_engine{swarm="s", service="consensus-node", node="n0", engine="pbft"}', values: '0x60' }
      - {
          series: 'consensus_engine{swarm="s", service="consensus-node", node="n0", engine="hotstuff"}',
          values: '1x60',
        }
      - { series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="healthy"}', values: '6x60' }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="unreachable"}',
          values: '1x60',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - { labels: '{alertname="MemberMissing"}', value: 1 }

  - name: HotStuff views fail although all members are healthy
    interval: 15s
    input_series:
      - { series: 'byzantine_view_changes{swarm="s", service="consensus-node", node="n0"}', values: '0+9x60' }
      - { series: 'consensus_engine{swarm="s", service="consensus-node", node="n0", engine="pbft"}', values: '0x60' }
      - {
          series: 'consensus_engine{swarm="s", service="consensus-node", node="n0", engine="hotstuff"}',
          values: '1x60',
        }
      - { series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="healthy"}', values: '7x60' }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="unreachable"}',
          values: '0x60',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - { labels: '{alertname="LeaderFlapping"}', value: 1 }

  - name: the pool fills up
    interval: 15s
    input_series:
      - { series: 'consensus_pool_used_ratio{swarm="s", service="consensus-node", node="n0"}', values: '0.1x8 0.85x20' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="PoolNearlyFull"}', value: 1 }

  - name: a burst of clients fills the client table, and their records expire while one member lags
    interval: 15s
    input_series:
      - {
          series: 'consensus_clients_used_ratio{swarm="s", service="consensus-node", node="n0"}',
          values: '0.1x8 1x8 0x8',
        }
      - {
          series: 'consensus_clients_used_ratio{swarm="s", service="consensus-node", node="n1"}',
          values: '0.1x8 1x8 0x8',
        }
      - {
          series: 'consensus_clients_used_ratio{swarm="s", service="consensus-node", node="n2"}',
          values: '0.1x8 1x8 0x8',
        }
      - { series: 'consensus_clients_used_ratio{swarm="s", service="consensus-node", node="n3"}', values: '0.1x8 1x17' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="ClientTableNearlyFull"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []

  - name: requests wait too long for two minutes, and one member always reports the opposite
    interval: 15s
    input_series:
      - {
          series: 'consensus_oldest_wait_seconds{swarm="s", service="consensus-node", node="n0"}',
          values: '0x8 40x8 0x8',
        }
      - {
          series: 'consensus_oldest_wait_seconds{swarm="s", service="consensus-node", node="n1"}',
          values: '0x8 40x8 0x8',
        }
      - {
          series: 'consensus_oldest_wait_seconds{swarm="s", service="consensus-node", node="n2"}',
          values: '0x8 40x8 0x8',
        }
      - {
          series: 'consensus_oldest_wait_seconds{swarm="s", service="consensus-node", node="n3"}',
          values: '900x8 0x8 900x8',
        }
      - { series: 'consensus_wait_limit_seconds{swarm="s", service="consensus-node", node="n0"}', values: '5x26' }
      - { series: 'consensus_wait_limit_seconds{swarm="s", service="consensus-node", node="n1"}', values: '5x26' }
      - { series: 'consensus_wait_limit_seconds{swarm="s", service="consensus-node", node="n2"}', values: '5x26' }
      - { series: 'consensus_wait_limit_seconds{swarm="s", service="consensus-node", node="n3"}', values: '5x26' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="RequestsWaitTooLong"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
