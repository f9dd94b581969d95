swarm: everything
image: { registry: registry.example.org/concordat, tag: 1.2.3, pullPolicy: Always, pullSecrets: [registry] }
storageAccessMode: ReadWriteOnce
identities: { operators: 3, operatorThreshold: 2, options: [--engine, hotstuff] }
members:
  founders: 10
  storage: { size: 100Gi, className: fast }
  keyStorage: { size: 1Gi, className: fast }
  priorityClassName: important
  spreadOver: [topology.kubernetes.io/region, topology.kubernetes.io/zone]
  nodeSelector: { disk: nvme }
  tolerations: [{ key: swarm, operator: Exists, effect: NoSchedule }]
  # An empty value means that the broker's TLS certificate is from a publicly trusted authority.
  settings: { NATS_TLS_CA_FILE: '' }
guards:
  memory-logger: { settings: { RETENTION_DAYS: 30 } }
api:
  tokens:
    - name: planner
      role: proposer
      token_sha256: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
  ingress:
    enabled: true
    className: nginx
    host: swarm.example.org
    tlsSecretName: swarm-tls
    annotations: { nginx.ingress.kubernetes.io/backend-protocol: HTTPS }
approverPage:
  member: node-2
  ingress: { enabled: true, host: approve.example.org, tlsSecretName: approve-tls }
  serviceAnnotations: { example.org/backend: tls }
nats: { servers: 5 }
monitoring: { enabled: true, dashboards: true, labels: { release: prometheus } }
networkPolicy:
  apiFrom: [{ kubernetes.io/metadata.name: agents }, { kubernetes.io/metadata.name: ingress-nginx }]
