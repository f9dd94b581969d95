# This file lists every value with its default. values.schema.json rejects unknown values.

# The swarm's name. It is part of every NATS subject and of signed data, so it cannot change after installation.
swarm: main

image:
  # Images are named <registry>/<app>:<tag>. An empty tag means the chart's appVersion.
  # `npm run generate` writes the default registry from package.json.
  registry: concordat
  tag: ''
  pullPolicy: IfNotPresent
  # The names of image pull Secrets.
  pullSecrets: []

# ReadWriteOncePod ensures that two pods never run with the same identity. Use ReadWriteOnce if your storage driver does
# not support it.
storageAccessMode: ReadWriteOncePod

# The security context of all pods. On OpenShift, which assigns the ids itself, set the three ids to null.
# With existing volumes, change the three ids together.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001

identities:
  # If true, a Job generates the keys, TLS certificates and genesis, and stores them in one Secret per identity. If
  # false, you create the Secrets yourself with `concordat setup provision`, and no key is generated in the cluster.
  # The Job cannot change or delete Secrets. It does nothing if those of all pods exist, so Argo CD can run it at each sync.
  provision: true
  # Secrets are named <prefix>-<identity>. If empty, the prefix is the release's full name, such as prod-concordat.
  secretPrefix: ''
  # The number of operator keys that the Job generates, and the number of operators that must approve a change. A
  # threshold of 0 means a majority, and 0 operators means one, or as many as the threshold needs. After installation,
  # change both with `concordat operator`.
  operators: 0
  operatorThreshold: 0
  # Additional options for `concordat setup provision`, such as ['--engine', 'hotstuff']. They apply only when the
  # genesis is created.
  options: []
  # For a successor swarm: a volume that contains the file `predecessor.snapshot`, and that the Job and all members can
  # mount read-only, such as { persistentVolumeClaim: { claimName: snapshot } }.
  snapshotVolume: {}

members:
  # The number of members in the genesis. It cannot change after installation; use `concordat member join` and
  # `concordat member leave` to change the membership.
  founders: 4
  # The number of member pods, named node-0, node-1 and so on. Set it when members join or leave. 0 means the same as
  # `founders`.
  replicas: 0
  # A member deletes its oldest decisions once it uses 70 % of a new volume. If the StorageClass does not enforce this
  # size, as with local-path or NFS, set RETAIN_MEBIBYTES under `settings`.
  storage: { size: 10Gi, className: '' }
  # The volume for a member's keys, and for the file that binds its key to its vote log.
  keyStorage: { size: 64Mi, className: '' }
  # The request is enough for a small shared state, and the limit for one of the default 1 GiB. Raise the request as the
  # state grows: see docs/operating/capacity.md.
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 4Gi }
  priorityClassName: ''
  # The minimum grace period. The chart raises it if SHUTDOWN_DELAY_MS and DRAIN_TIMEOUT_MS require more.
  terminationGracePeriodSeconds: 60
  # The topology keys across which members are spread, the most important first.
  spreadOver: [topology.kubernetes.io/zone]
  # If true, two members never share a node, and a member stays pending if no node is free.
  ownMachines: false
  # Member settings, such as PHASE_TIMEOUT_MS: '2000'. See docs/operating/settings.md.
  settings: {}
  nodeSelector: {}
  tolerations: []

# Each guard's `settings` work like those of the members. The security monitor has no volume.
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
  # If true, members and guards serve HTTPS and WSS, each with its own TLS certificate.
  tls: true
  # If true, a Job creates the Secret <name>-tokens, whose keys `reader`, `proposer` and `operator` each have a token
  # with that role. It runs before each installation and upgrade, and never changes an existing Secret.
  generateTokens: true
  # Your own tokens, each as {name, role, token_sha256}. They are valid besides the generated ones.
  tokens: []
  # If true, the API needs no token: any caller that can reach it may read and write.
  allowAnonymous: false
  # How long a terminating pod keeps serving requests, so that load balancers can stop routing to it.
  shutdownDelaySeconds: 5
  # The name of a Secret whose key `token` contains a proposer's token. `helm test` needs it if `generateTokens` is false.
  testTokenSecret: ''
  # How long `helm test` waits for a quorum. Keep it below Helm's --timeout, which is 5 minutes by default.
  testWaitSeconds: 180
  # An Ingress for the whole API. For approvers, use `approverPage` instead.
  ingress:
    enabled: false
    className: ''
    host: ''
    tlsSecretName: ''
    annotations: {}

approverPage:
  # The member that invites approvers and serves their page. Invite with `concordat client invite MEMBER/NAME`.
  member: node-0
  # A Service that exposes only the approvers' page, for your own HTTPRoute or Ingress. `ingress` also creates it.
  service:
    enabled: false
  # An Ingress for that Service. Your annotations are added to those for ingress-nginx, which other controllers ignore.
  ingress:
    enabled: false
    className: ''
    host: ''
    tlsSecretName: ''
    annotations: {}
  # Annotations of the page's Service, where some ingress controllers read their settings for a backend with TLS.
  serviceAnnotations: {}

nats:
  # The URL of an external broker (tls://... or nats://...). Separate several URLs with commas. If empty, the chart runs
  # its own NATS servers.
  externalUrl: ''
  # The JetStream domain to assign to the chart's NATS servers or, with an external broker, the domain that stores the
  # streams.
  jetstreamDomain: ''
  servers: 3
  image: nats:2.15.3
  storage: { size: 10Gi, className: '' }
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 1Gi }

monitoring:
  # If true, the chart creates ServiceMonitors and PrometheusRules for the Prometheus Operator.
  enabled: false
  interval: 15s
  # The labels by which your Prometheus selects the ServiceMonitors and PrometheusRules.
  labels: {}
  # If true, the chart creates dashboard ConfigMaps for Grafana's sidecar.
  dashboards: false
  dashboardLabels: { grafana_dashboard: '1' }

networkPolicy:
  enabled: true
  # The labels of namespaces that may connect to the API. {} selects all namespaces. A pod in the release's own
  # namespace needs only the label concordat/client-of: <the release's name>.
  apiFrom: []
  # The labels of the namespaces in which Prometheus runs. They reach the API's port, so this value does not apply with
  # api.allowAnonymous.
  metricsFrom:
    - kubernetes.io/metadata.name: monitoring
