# Every value is described in README.md, and checked by values.schema.json.

# Name of the swarm: part of every subject, and of what is signed. It cannot change later on.
swarm: main

image:
  # Images are <registry>/<app>:<tag>; the tag is the chart's appVersion when it is empty.
  # `npm run generate` writes the default registry from package.json.
  registry: concordat
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# ReadWriteOncePod has Kubernetes see to it that no identity runs twice. Drivers that do not know it take ReadWriteOnce.
storageAccessMode: ReadWriteOncePod

identities:
  # A Job makes keys, certificates and the genesis, and keeps one Secret for each identity. With false you make them by hand
  # (`concordat provision`), so that no key is ever made in the cluster.
  provision: true
  # Secrets are called <prefix>-<identity>; the release's own name when it is empty.
  secretPrefix: ''
  # Further options of `concordat provision`, such as ['--protocol', 'hotstuff']. They count only when the genesis is made.
  options: []

members:
  # Members of the genesis. Cannot change after the installation: others join and leave by decision.
  founders: 4
  # How many run since others joined or left, node-0 and on. 0: the founders.
  replicas: 0
  storage: { size: 10Gi, className: '' }
  # Keys, and what ties them to the votes.
  keyStorage: { size: 64Mi, className: '' }
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 2Gi }
  priorityClassName: ''
  # More, where the delays in the settings need it.
  terminationGracePeriodSeconds: 60
  # The topologies that members are spread over, the most important one first.
  spreadOver: [topology.kubernetes.io/zone]
  # true: two members never share a machine, and one that finds no machine of its own does not start.
  ownMachines: false
  # Settings of docs/operating/settings.md, such as PHASE_TIMEOUT_MS: '1000'.
  settings: {}
  nodeSelector: {}
  tolerations: []

guards:
  orchestrator:
    enabled: true
    storage: { size: 1Gi, className: '' }
    resources: { requests: { cpu: 100m, memory: 192Mi }, limits: { memory: 512Mi } }
    settings: {}
  security-monitor:
    enabled: true
    resources: { requests: { cpu: 250m, memory: 256Mi }, limits: { memory: 1Gi } }
    settings: {}
  validator:
    enabled: true
    storage: { size: 1Gi, className: '' }
    resources: { requests: { cpu: 250m, memory: 256Mi }, limits: { memory: 1Gi } }
    settings: {}
  memory-logger:
    enabled: true
    storage: { size: 5Gi, className: '' }
    resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 1Gi } }
    settings: {}

api:
  # Members and guards speak HTTPS and WSS, with the certificates of their identities.
  tls: true
  # Who may call: {name, role, token_sha256}. Without any, everybody who reaches the API may propose.
  tokens: []
  # How long a pod that is told to stop goes on answering, until everybody who sends it requests knows that it leaves.
  shutdownDelaySeconds: 5
  # Secret with a proposer's token under `token`, for `helm test` where there are tokens.
  testTokenSecret: ''
  ingress:
    enabled: false
    className: ''
    host: ''
    tlsSecretName: ''
    annotations: {}

nats:
  # The address of a broker of your own, tls://... or nats://..., several with commas. Empty: the chart runs three servers.
  externalUrl: ''
  # JetStream domain of the broker: for the chart's own servers, or the one that holds the streams at a broker of your own.
  jetstreamDomain: ''
  servers: 3
  image: nats:2.14.3
  storage: { size: 10Gi, className: '' }
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 1Gi }

monitoring:
  # For the Prometheus Operator: ServiceMonitors and PrometheusRules.
  enabled: false
  interval: 15s
  # What your Prometheus selects them by.
  labels: {}
  # ConfigMaps for Grafana's sidecar.
  dashboards: false
  dashboardLabels: { grafana_dashboard: '1' }

networkPolicy:
  enabled: true
  # Who reaches the API, besides this release: labels of namespaces. {} is every namespace.
  apiFrom: []
  # Where Prometheus runs.
  metricsFrom:
    - kubernetes.io/metadata.name: monitoring
