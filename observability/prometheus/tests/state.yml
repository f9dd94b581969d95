rule_files:
  - ../rules/*.yml
evaluation_interval: 15s
group_eval_order: [concordat-recording]
tests:
  - name: bytes, then keys and leases pass 80 % of their limits, and an operator makes room
    interval: 15s
    input_series:
      - {
          series: 'state_used_ratio{swarm="s", service="consensus-node", node="n0", limit="bytes"}',
          values: '0.8x8 0.81x24 0.4x16',
        }
      - {
          series: 'state_used_ratio{swarm="s", service="consensus-node", node="n0", limit="keys"}',
          values: '0.5x20 0.9x12 0.4x16',
        }
      - {
          series: 'state_used_ratio{swarm="s", service="consensus-node", node="n0", limit="leases"}',
          values: '0x20 1x12 0x16',
        }
    promql_expr_test:
      - expr: count by (alertname, limit) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, limit) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="StateNearlyFull", limit="bytes"}', value: 1 }
      - expr: count by (alertname, limit) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="StateNearlyFull", limit="bytes"}', value: 1 }
          - { labels: '{alertname="StateNearlyFull", limit="keys"}', value: 1 }
          - { labels: '{alertname="StateNearlyFull", limit="leases"}', value: 1 }
      - expr: count by (alertname, limit) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []

  - name: only one of four members reports that the state is full
    interval: 15s
    input_series:
      - { series: 'state_used_ratio{swarm="s", service="consensus-node", node="n0", limit="keys"}', values: '1x20' }
      - { series: 'state_used_ratio{swarm="s", service="consensus-node", node="n1", limit="keys"}', values: '0.3x20' }
      - { series: 'state_used_ratio{swarm="s", service="consensus-node", node="n2", limit="keys"}', values: '0.3x20' }
      - { series: 'state_used_ratio{swarm="s", service="consensus-node", node="n3", limit="keys"}', values: '0.3x20' }
    promql_expr_test:
      - expr: count by (alertname, limit) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []

  - name: one party passes 80 % of its share and recovers, while one member misreports the pool
    interval: 15s
    input_series:
      - {
          series: 'state_share_used_ratio{swarm="s", service="consensus-node", node="n0", party="acme", limit="leases"}',
          values: '0.8x8 0.9x16 0.4x16',
        }
      - {
          series: 'state_share_used_ratio{swarm="s", service="consensus-node", node="n0", party="~pool", limit="leases"}',
          values: '1x40',
        }
      - {
          series: 'state_share_used_ratio{swarm="s", service="consensus-node", node="n1", party="~pool", limit="leases"}',
          values: '0.1x40',
        }
      - {
          series: 'state_share_used_ratio{swarm="s", service="consensus-node", node="n2", party="~pool", limit="leases"}',
          values: '0.1x40',
        }
    promql_expr_test:
      - expr: count by (alertname, party) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, party) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="ShareNearlyFull", party="acme"}', value: 1 }
      - expr: count by (alertname, party) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: a client passes 80 % of its quota, and its party raises the quota
    interval: 15s
    input_series:
      - { series: 'state_clients_near_quota{swarm="s", service="consensus-node", node="n0"}', values: '0x8 1x16 0x16' }
      - { series: 'state_clients_near_quota{swarm="s", service="consensus-node", node="n1"}', values: '0x40' }
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="QuotaNearlyFull", node="n0"}', value: 1 }
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: a client's last week begins, and its party extends it
    interval: 15s
    input_series:
      - { series: 'state_clients_expiring{swarm="s", service="consensus-node", node="n0"}', values: '0x8 1x16 0x16' }
      - { series: 'state_clients_expiring{swarm="s", service="consensus-node", node="n1"}', values: '0x40' }
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="ClientExpiring", node="n0"}', value: 1 }
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: the only approver of a policy leaves, and the operators add another
    interval: 15s
    input_series:
      - {
          series: 'state_policies_unsatisfiable{swarm="s", service="consensus-node", node="n0"}',
          values: '0x8 1x16 0x16',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="PolicyUnsatisfiable"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []
