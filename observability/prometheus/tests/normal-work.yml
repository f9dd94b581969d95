rule_files:
  - ../rules/*.yml
evaluation_interval: 15s
group_eval_order: [concordat-recording]
tests:
  - name: an hour of normal work, in which a leader was replaced and a broker restarted
    interval: 15s
    input_series:
      - { series: 'up{swarm="s", service="consensus-node", node="n0"}', values: '1x240' }
      - { series: 'up{swarm="s", service="consensus-node", node="n1"}', values: '1x240' }
      - { series: 'up{swarm="s", service="consensus-node", node="n2"}', values: '1x240' }
      - { series: 'up{swarm="s", service="consensus-node", node="n3"}', values: '1x240' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n0"}', values: '1x240' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n1"}', values: '1x240' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n2"}', values: '1x240' }
      - { series: 'consensus_fault_margin{swarm="s", service="consensus-node", node="n3"}', values: '1x240' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n0"}', values: '20x240' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n1"}', values: '20x240' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n2"}', values: '20x240' }
      - { series: 'consensus_pool_requests{swarm="s", service="consensus-node", node="n3"}', values: '20x240' }
      - { series: 'consensus_pool_used_ratio{swarm="s", service="consensus-node", node="n0"}', values: '0.01x240' }
      - { series: 'consensus_pool_used_ratio{swarm="s", service="consensus-node", node="n1"}', values: '0.01x240' }
      - { series: 'consensus_pool_used_ratio{swarm="s", service="consensus-node", node="n2"}', values: '0.01x240' }
      - { series: 'consensus_pool_used_ratio{swarm="s", service="consensus-node", node="n3"}', values: '0.01x240' }
      - {
          series: 'consensus_oldest_wait_seconds{swarm="s", service="consensus-node", node="n0"}',
          values: '0.1x100 7x1 2x138',
        }
      - { series: 'consensus_wait_limit_seconds{swarm="s", service="consensus-node", node="n0"}', values: '5x240' }
      - { series: 'consensus_log_time_ahead_seconds{swarm="s", service="consensus-node", node="n0"}', values: '0x240' }
      - { series: 'consensus_clients_used_ratio{swarm="s", service="consensus-node", node="n0"}', values: '0.3x240' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n0"}', values: '0+150x240' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n1"}', values: '0+150x240' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n2"}', values: '0+150x240' }
      - { series: 'byzantine_consensus_rounds{swarm="s", service="consensus-node", node="n3"}', values: '0+150x240' }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="decided"}',
          values: '0+3000x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n1", outcome="decided"}',
          values: '0+3000x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n2", outcome="decided"}',
          values: '0+3000x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n3", outcome="decided"}',
          values: '0+3000x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="expired"}',
          values: '0+3x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n1", outcome="expired"}',
          values: '0+3x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n2", outcome="expired"}',
          values: '0+3x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n3", outcome="expired"}',
          values: '0+3x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n0", outcome="duplicate"}',
          values: '0+50x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n1", outcome="duplicate"}',
          values: '0+50x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n2", outcome="duplicate"}',
          values: '0+50x240',
        }
      - {
          series: 'consensus_requests_total{swarm="s", service="consensus-node", node="n3", outcome="duplicate"}',
          values: '0+50x240',
        }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n0"}', values: '0+30000x240' }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n1"}', values: '0+30000x240' }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n2"}', values: '0+30000x240' }
      - { series: 'consensus_latency_ms_sum{swarm="s", service="consensus-node", node="n3"}', values: '0+30000x240' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n0"}', values: '0+3000x240' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n1"}', values: '0+3000x240' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n2"}', values: '0+3000x240' }
      - { series: 'consensus_latency_ms_count{swarm="s", service="consensus-node", node="n3"}', values: '0+3000x240' }
      - { series: 'byzantine_view_changes{swarm="s", service="consensus-node", node="n0"}', values: '0x100 1x140' }
      - { series: 'byzantine_view_changes{swarm="s", service="consensus-node", node="n1"}', values: '0x100 1x140' }
      - { series: 'byzantine_view_changes{swarm="s", service="consensus-node", node="n2"}', values: '0x100 1x140' }
      - { series: 'byzantine_view_changes{swarm="s", service="consensus-node", node="n3"}', values: '0x100 1x140' }
      - { series: 'consensus_engine{swarm="s", service="consensus-node", node="n0", engine="pbft"}', values: '1x240' }
      - { series: 'consensus_engine{swarm="s", service="consensus-node", node="n1", engine="pbft"}', values: '1x240' }
      - { series: 'consensus_engine{swarm="s", service="consensus-node", node="n2", engine="pbft"}', values: '1x240' }
      - { series: 'consensus_engine{swarm="s", service="consensus-node", node="n3", engine="pbft"}', values: '1x240' }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="healthy"}',
          values: '4x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n1", state="healthy"}',
          values: '4x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n2", state="healthy"}',
          values: '4x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n3", state="healthy"}',
          values: '4x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="byzantine"}',
          values: '0x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n1", state="byzantine"}',
          values: '0x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n2", state="byzantine"}',
          values: '0x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n3", state="byzantine"}',
          values: '0x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n0", state="unreachable"}',
          values: '0x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n1", state="unreachable"}',
          values: '0x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n2", state="unreachable"}',
          values: '0x240',
        }
      - {
          series: 'consensus_members{swarm="s", service="consensus-node", node="n3", state="unreachable"}',
          values: '0x240',
        }
      - { series: 'consensus_split_sequence{swarm="s", service="consensus-node", node="n0"}', values: '0x240' }
      - { series: 'consensus_failed_sequence{swarm="s", service="consensus-node", node="n0"}', values: '0x240' }
      - { series: 'consensus_ready{swarm="s", service="consensus-node", node="n0"}', values: '1x240' }
      - { series: 'consensus_ready{swarm="s", service="consensus-node", node="n1"}', values: '1x240' }
      - { series: 'consensus_ready{swarm="s", service="consensus-node", node="n2"}', values: '1x240' }
      - { series: 'consensus_ready{swarm="s", service="consensus-node", node="n3"}', values: '1x240' }
      - {
          series: 'consensus_behind_sequences{swarm="s", service="consensus-node", node="n0"}',
          values: '0 40 3 90 12x240',
        }
      - {
          series: 'consensus_behind_sequences{swarm="s", service="consensus-node", node="n1"}',
          values: '0 40 3 90 12x240',
        }
      - {
          series: 'consensus_behind_sequences{swarm="s", service="consensus-node", node="n2"}',
          values: '0 40 3 90 12x240',
        }
      - {
          series: 'consensus_behind_sequences{swarm="s", service="consensus-node", node="n3"}',
          values: '0 40 3 90 12x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n0", le="0.005"}',
          values: '0+990x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n1", le="0.005"}',
          values: '0+990x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n2", le="0.005"}',
          values: '0+990x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n3", le="0.005"}',
          values: '0+990x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n0", le="0.02"}',
          values: '0+1000x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n1", le="0.02"}',
          values: '0+1000x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n2", le="0.02"}',
          values: '0+1000x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n3", le="0.02"}',
          values: '0+1000x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n0", le="+Inf"}',
          values: '0+1000x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n1", le="+Inf"}',
          values: '0+1000x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n2", le="+Inf"}',
          values: '0+1000x240',
        }
      - {
          series: 'storage_fsync_duration_seconds_bucket{swarm="s", service="consensus-node", node="n3", le="+Inf"}',
          values: '0+1000x240',
        }
      - {
          series: 'nodejs_eventloop_lag_p99_seconds{swarm="s", service="consensus-node", node="n0"}',
          values: '0.03x240',
        }
      - {
          series: 'nodejs_eventloop_lag_p99_seconds{swarm="s", service="consensus-node", node="n1"}',
          values: '0.03x240',
        }
      - {
          series: 'nodejs_eventloop_lag_p99_seconds{swarm="s", service="consensus-node", node="n2"}',
          values: '0.03x240',
        }
      - {
          series: 'nodejs_eventloop_lag_p99_seconds{swarm="s", service="consensus-node", node="n3"}',
          values: '0.03x240',
        }
      - { series: 'process_open_fds{swarm="s", service="consensus-node", node="n0"}', values: '40x240' }
      - { series: 'process_open_fds{swarm="s", service="consensus-node", node="n1"}', values: '40x240' }
      - { series: 'process_open_fds{swarm="s", service="consensus-node", node="n2"}', values: '40x240' }
      - { series: 'process_open_fds{swarm="s", service="consensus-node", node="n3"}', values: '40x240' }
      - { series: 'process_max_fds{swarm="s", service="consensus-node", node="n0"}', values: '1024x240' }
      - { series: 'process_max_fds{swarm="s", service="consensus-node", node="n1"}', values: '1024x240' }
      - { series: 'process_max_fds{swarm="s", service="consensus-node", node="n2"}', values: '1024x240' }
      - { series: 'process_max_fds{swarm="s", service="consensus-node", node="n3"}', values: '1024x240' }
      - {
          series: 'byzantine_detections{swarm="s", service="consensus-node", node="n0", kind="equivocation"}',
          values: '0x240',
        }
      - {
          series: 'byzantine_detections{swarm="s", service="consensus-node", node="n1", kind="equivocation"}',
          values: '0x240',
        }
      - {
          series: 'byzantine_detections{swarm="s", service="consensus-node", node="n2", kind="equivocation"}',
          values: '0x240',
        }
      - {
          series: 'byzantine_detections{swarm="s", service="consensus-node", node="n3", kind="equivocation"}',
          values: '0x240',
        }
      - {
          series: 'consensus_rejections_total{swarm="s", service="consensus-node", node="n0", code="redundant"}',
          values: '0+300x240',
        }
      - {
          series: 'consensus_rejections_total{swarm="s", service="consensus-node", node="n1", code="redundant"}',
          values: '0+300x240',
        }
      - {
          series: 'consensus_rejections_total{swarm="s", service="consensus-node", node="n2", code="redundant"}',
          values: '0+300x240',
        }
      - {
          series: 'consensus_rejections_total{swarm="s", service="consensus-node", node="n3", code="redundant"}',
          values: '0+300x240',
        }
      - {
          series: 'consensus_rejections_total{swarm="s", service="consensus-node", node="n0", code="bad_signature"}',
          values: '0x240',
        }
      - {
          series: 'consensus_rejections_total{swarm="s", service="consensus-node", node="n1", code="bad_signature"}',
          values: '0x240',
        }
      - {
          series: 'consensus_rejections_total{swarm="s", service="consensus-node", node="n2", code="bad_signature"}',
          values: '0x240',
        }
      - {
          series: 'consensus_rejections_total{swarm="s", service="consensus-node", node="n3", code="bad_signature"}',
          values: '0x240',
        }
      - {
          series: 'consensus_inbox_overflows_total{swarm="s", service="consensus-node", node="n0", lane="consensus"}',
          values: '0x240',
        }
      - {
          series: 'consensus_inbox_overflows_total{swarm="s", service="consensus-node", node="n1", lane="consensus"}',
          values: '0x240',
        }
      - {
          series: 'consensus_inbox_overflows_total{swarm="s", service="consensus-node", node="n2", lane="consensus"}',
          values: '0x240',
        }
      - {
          series: 'consensus_inbox_overflows_total{swarm="s", service="consensus-node", node="n3", lane="consensus"}',
          values: '0x240',
        }
      - {
          series: 'swarm_key_faults_total{swarm="s", service="consensus-node", node="n0", part="dealing"}',
          values: '0x240',
        }
      - {
          series: 'swarm_key_faults_total{swarm="s", service="consensus-node", node="n1", part="dealing"}',
          values: '0x240',
        }
      - {
          series: 'swarm_key_faults_total{swarm="s", service="consensus-node", node="n2", part="dealing"}',
          values: '0x240',
        }
      - {
          series: 'swarm_key_faults_total{swarm="s", service="consensus-node", node="n3", part="dealing"}',
          values: '0x240',
        }
      - { series: 'ballot_faults_total{swarm="s", service="consensus-node", node="n0", part="vote"}', values: '0x240' }
      - { series: 'ballot_faults_total{swarm="s", service="consensus-node", node="n1", part="vote"}', values: '0x240' }
      - { series: 'ballot_faults_total{swarm="s", service="consensus-node", node="n2", part="vote"}', values: '0x240' }
      - { series: 'ballot_faults_total{swarm="s", service="consensus-node", node="n3", part="vote"}', values: '0x240' }
      - { series: 'ballots{swarm="s", service="consensus-node", node="n0", stage="closed"}', values: '0 0 1 1 0 0x240' }
      - { series: 'ballots{swarm="s", service="consensus-node", node="n1", stage="closed"}', values: '0 0 1 1 0 0x240' }
      - { series: 'ballots{swarm="s", service="consensus-node", node="n2", stage="closed"}', values: '0 0 1 1 0 0x240' }
      - { series: 'ballots{swarm="s", service="consensus-node", node="n3", stage="closed"}', values: '0 0 1 1 0 0x240' }
      - { series: 'bus_connected{swarm="s", service="consensus-node", node="n0"}', values: '1x240' }
      - { series: 'bus_connected{swarm="s", service="consensus-node", node="n1"}', values: '1x240' }
      - { series: 'bus_connected{swarm="s", service="consensus-node", node="n2"}', values: '1x240' }
      - { series: 'bus_connected{swarm="s", service="consensus-node", node="n3"}', values: '1x240' }
      - {
          series: 'bus_dropped_messages_total{swarm="s", service="consensus-node", node="n0", reason="overflow"}',
          values: '0x240',
        }
      - {
          series: 'bus_dropped_messages_total{swarm="s", service="consensus-node", node="n1", reason="overflow"}',
          values: '0x240',
        }
      - {
          series: 'bus_dropped_messages_total{swarm="s", service="consensus-node", node="n2", reason="overflow"}',
          values: '0x240',
        }
      - {
          series: 'bus_dropped_messages_total{swarm="s", service="consensus-node", node="n3", reason="overflow"}',
          values: '0x240',
        }
      - { series: 'bus_reconnects_total{swarm="s", service="consensus-node", node="n0"}', values: '0x50 1x190' }
      - { series: 'bus_reconnects_total{swarm="s", service="consensus-node", node="n1"}', values: '0x50 1x190' }
      - { series: 'bus_reconnects_total{swarm="s", service="consensus-node", node="n2"}', values: '0x50 1x190' }
      - { series: 'bus_reconnects_total{swarm="s", service="consensus-node", node="n3"}', values: '0x50 1x190' }
      - { series: 'up{swarm="s", service="orchestrator", node="orchestrator"}', values: '1x240' }
      - { series: 'up{swarm="s", service="security-monitor", node="security-monitor"}', values: '1x240' }
      - { series: 'up{swarm="s", service="validator", node="validator"}', values: '1x240' }
      - { series: 'up{swarm="s", service="memory-logger", node="memory-logger"}', values: '1x240' }
      - {
          series: 'security_monitor_active_threats{swarm="s", service="security-monitor", node="security-monitor", level="low"}',
          values: '1x240',
        }
      - {
          series: 'security_monitor_active_threats{swarm="s", service="security-monitor", node="security-monitor", level="high"}',
          values: '0x240',
        }
      - {
          series: 'orchestrator_failed_countermeasures_total{swarm="s", service="orchestrator", node="orchestrator", action="isolate"}',
          values: '0x240',
        }
      - { series: 'audit_log_damaged{swarm="s", service="memory-logger", node="memory-logger"}', values: '0x240' }
      - { series: 'audit_log_size{swarm="s", service="memory-logger", node="memory-logger"}', values: '0+9x240' }
      - { series: 'audit_log_stopped{swarm="s", service="memory-logger", node="memory-logger"}', values: '0x240' }
      - {
          series: 'audit_log_dropped_early_total{swarm="s", service="memory-logger", node="memory-logger", class="routine"}',
          values: '0x240',
        }
      - {
          series: 'audit_log_entries_total{swarm="s", service="memory-logger", node="memory-logger", kind="decision"}',
          values: '0+50x240',
        }
      - {
          series: 'audit_log_unwitnessed_seconds{swarm="s", service="memory-logger", node="memory-logger"}',
          values: '0 15 0 0 30 0x240',
        }
      - {
          series: 'guard_appointment_end_timestamp_seconds{swarm="s", service="memory-logger", node="memory-logger"}',
          values: '31536000x240',
        }
      - { series: 'storage_rejecting_writes{swarm="s", service="consensus-node", node="n0"}', values: '0x240' }
      - {
          series: 'storage_free_bytes{swarm="s", service="consensus-node", node="n0"}',
          values: '8000000000-500000x240',
        }
      - { series: 'storage_size_bytes{swarm="s", service="consensus-node", node="n0"}', values: '10000000000x240' }
      - {
          series: 'tls_certificate_end_timestamp_seconds{swarm="s", service="consensus-node", node="n0", use="http"}',
          values: '31536000x240',
        }
      - {
          series: 'tls_certificate_end_timestamp_seconds{swarm="s", service="consensus-node", node="n0", use="nats"}',
          values: '0x240',
        }
      - { series: 'state_clients_expiring{swarm="s", service="consensus-node", node="n0"}', values: '0x240' }
      - { series: 'state_policies_unsatisfiable{swarm="s", service="consensus-node", node="n0"}', values: '0x240' }
      - { series: 'state_clients_near_quota{swarm="s", service="consensus-node", node="n0"}', values: '0x240' }
      - {
          series: 'state_share_used_ratio{swarm="s", service="consensus-node", node="n0", party="n0", limit="leases"}',
          values: '0.1+0.002x240',
        }
      - {
          series: 'state_used_ratio{swarm="s", service="consensus-node", node="n0", limit="bytes"}',
          values: '0.1+0.002x240',
        }
      - {
          series: 'tickets_open{swarm="s", service="consensus-node", node="n0", state="unsure"}',
          values: '0x100 1x1 0x138',
        }
      - {
          series: 'tickets_oldest_asked_seconds{swarm="s", service="consensus-node", node="n0"}',
          values: '0+15x40 0x199',
        }
      - {
          series: 'ticket_budget_limit{swarm="s", service="consensus-node", node="n0", budget="pay"}',
          values: '1000x240',
        }
      - {
          series: 'ticket_budget_spent{swarm="s", service="consensus-node", node="n0", budget="pay"}',
          values: '0+2x240',
        }
      - {
          series: 'ticket_budget_reserved{swarm="s", service="consensus-node", node="n0", budget="pay"}',
          values: '100x240',
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 59m
        exp_samples: []
