# The Prometheus configuration for docker-compose.yml. It adds the labels swarm, service and node, which the processes do not export.
# Rules and dashboards select only targets that have a swarm, and whose service is the name of one of the jobs below.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules/*.yml

scrape_configs:
  - job_name: consensus-node
    static_configs: [{ targets: ['node-0:8002', 'node-1:8002', 'node-2:8002', 'node-3:8002'] }]
    # These members exist only in a larger swarm, so they are discovered through DNS.
    dns_sd_configs: [{ names: [node-4, node-5, node-6], type: A, port: 8002, refresh_interval: 2m }]
    relabel_configs: &labels
      - { target_label: swarm, replacement: local }
      - { source_labels: [job], target_label: service }
      - { source_labels: [__address__], regex: '(.+):\d+', target_label: node }
      - { source_labels: [__meta_dns_name], regex: '(.+)', target_label: node }
  - job_name: orchestrator
    static_configs: [{ targets: ['orchestrator:8100'] }]
    relabel_configs: *labels
  - job_name: security-monitor
    static_configs: [{ targets: ['security-monitor:8101'] }]
    relabel_configs: *labels
  - job_name: validator
    static_configs: [{ targets: ['validator:8102'] }]
    relabel_configs: *labels
  - job_name: memory-logger
    static_configs: [{ targets: ['memory-logger:8103'] }]
    relabel_configs: *labels
