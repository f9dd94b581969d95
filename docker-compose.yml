# Runs a swarm on one machine: three NATS servers, four members, the guards, Prometheus and Grafana.
#
#   docker compose up --build --wait
#   curl -s 'http://127.0.0.1:8002/api/v1/propose?wait=true' -H 'content-type: application/json' -d '{"value":1}'
#
# To run seven members, of which two may fail: MEMBERS=7 COMPOSE_PROFILES=seven docker compose up --build --wait
# Each identity has one volume for both its keys and its data, because a member's key and vote log must stay together.
name: concordat

x-hardened: &hardened
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  logging: { driver: json-file, options: { max-size: 10m, max-file: '3' } }

# Concordat's images are built here, never pulled. `npm run generate` writes their default registry and version from package.json.
x-build: &build
  context: .
  args: &build-args
    NODE_IMAGE: ${NODE_IMAGE:-node:26.15.1-bookworm-slim}

x-service: &service
  <<: *hardened
  networks: [broker, api]
  # This is longer than a service needs to finish its pending requests.
  stop_grace_period: 30s
  depends_on: &after-broker
    provision: { condition: service_completed_successfully }
    nats-0: { condition: service_healthy }
    nats-1: { condition: service_healthy }
    nats-2: { condition: service_healthy }

x-environment: &environment
  NATS_URL: tls://nats-0:4222,tls://nats-1:4222,tls://nats-2:4222
  NATS_NKEY_FILE: /swarm/nats.nk
  NATS_TLS_CA_FILE: /swarm/ca.pem
  DATA_DIR: /swarm/data
  # Accept only these host names, so that other websites cannot reach the API through DNS rebinding.
  HTTP_NAMES: node-0,node-1,node-2,node-3,node-4,node-5,node-6,orchestrator,security-monitor,validator,memory-logger,${HOST_NAME:-localhost}
  # Either variable makes tokens required. Without both, the ports are published only on 127.0.0.1, and need no token.
  API_TOKENS_FILE: ${ADDRESS:+/swarm/tokens.json,}${REQUIRE_TOKENS:+/swarm/tokens.json}
  ALLOW_ANONYMOUS: 'true' # has no effect with a tokens file
  LOG_LEVEL: ${LOG_LEVEL:-info}

x-member: &member
  <<: *service
  image: ${MEMBER_IMAGE:-${CONCORDAT_REGISTRY:-concordat}/consensus-node:0.7.0}
  pull_policy: never
  build: { <<: *build, args: { <<: *build-args, APP: consensus-node } }

x-member-environment: &member-environment
  <<: *environment
  # This allows a key that the genesis does not list, which a member has after its replacement.
  JOIN: 'true'
  DECISION_STREAM_BYTES: 268435456
  # All volumes share one disk. A member with a new volume deletes its oldest decisions once it uses this share of the
  # free space. A volume of an earlier release keeps all decisions. RETAIN_MEBIBYTES overrides both; 0 means no limit.
  RETAIN_NEW_PERCENT: 8
  RETAIN_MEBIBYTES: ${RETAIN_MEBIBYTES:-auto}
  PAGE_URLS: http://${ADDRESS:-127.0.0.1}:8002,http://${ADDRESS:-127.0.0.1}:8003,http://${ADDRESS:-127.0.0.1}:8004,http://${ADDRESS:-127.0.0.1}:8005

x-nats: &nats
  <<: *hardened
  image: ${NATS_IMAGE:-nats:2.15.3-alpine}
  user: 10001:10001
  # A new release changes this label, so Compose restarts the server, which then loads that release's permissions.
  labels:
    concordat.provisioned-by: ${CLI_IMAGE:-${CONCORDAT_REGISTRY:-concordat}/cli:0.7.0}
  working_dir: /swarm
  entrypoint: [nats-server, --config, nats-server.conf]
  networks: [broker]
  depends_on: { provision: { condition: service_completed_successfully } }
  healthcheck:
    # Docker passes the proxy of ~/.docker/config.json to each container, and BusyBox's wget ignores no_proxy.
    test: [CMD, wget, -q, -Y, 'off', -O, /dev/null, http://127.0.0.1:8222/healthz]
    interval: 2s
    timeout: 2s
    retries: 30

services:
  # Creates the keys, tokens, TLS certificates and broker permissions on the first run. Later runs keep the existing keys.
  provision:
    image: ${CLI_IMAGE:-${CONCORDAT_REGISTRY:-concordat}/cli:0.7.0}
    pull_policy: never
    build: { <<: *build, args: { <<: *build-args, APP: cli } }
    # New volumes belong to root, so this service runs as root and then transfers the files to user 10001.
    user: 0:0
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    security_opt: [no-new-privileges:true]
    read_only: true
    network_mode: none
    environment: [OPERATORS, OPERATOR_THRESHOLD]
    entrypoint: [sh, -euc]
    command:
      - |
        if [ -e /predecessor.snapshot ]; then set -- --from-snapshot /predecessor.snapshot; fi
        node /concordat/app/main.cjs setup provision --out /identities --plain-http "$$@" ${REQUIRE_TOKENS:+--tokens} --nodes ${MEMBERS:-4} $${OPERATORS:+--operators $$OPERATORS} $${OPERATOR_THRESHOLD:+--operator-threshold $$OPERATOR_THRESHOLD} --swarm ${SWARM:-local} --host ${ADDRESS:-127.0.0.1} ${HOST_NAME:-localhost}
        if [ -e /predecessor.snapshot ]; then for key in /identities/node-*/key.json; do cp /predecessor.snapshot "$${key%/*}"; done; fi
        # Running services create and delete files meanwhile.
        find /identities/* -ignore_readdir_race -name home -prune -o ! -user 10001 -exec chown -h 10001:10001 {} +
    volumes:
      - authority:/identities/authority
      - operator:/identities/operator
      - client:/identities/client
      - nats-0:/identities/nats-0
      - nats-1:/identities/nats-1
      - nats-2:/identities/nats-2
      - node-0:/identities/node-0
      - node-1:/identities/node-1
      - node-2:/identities/node-2
      - node-3:/identities/node-3
      - node-4:/identities/node-4
      - node-5:/identities/node-5
      - node-6:/identities/node-6
      - orchestrator:/identities/orchestrator
      - security-monitor:/identities/security-monitor
      - validator:/identities/validator
      - memory-logger:/identities/memory-logger

  nats-0:
    <<: *nats
    volumes: [nats-0:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:4222:4222']
  nats-1: { <<: *nats, volumes: [nats-1:/swarm] }
  nats-2: { <<: *nats, volumes: [nats-2:/swarm] }

  node-0:
    <<: *member
    environment: { <<: *member-environment, NODE_ID: node-0 }
    volumes: [node-0:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8002:8002']
  node-1:
    <<: *member
    environment: { <<: *member-environment, NODE_ID: node-1 }
    volumes: [node-1:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8003:8002']
  node-2:
    <<: *member
    environment: { <<: *member-environment, NODE_ID: node-2 }
    volumes: [node-2:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8004:8002']
  node-3:
    <<: *member
    environment: { <<: *member-environment, NODE_ID: node-3 }
    volumes: [node-3:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8005:8002']
  node-4:
    <<: *member
    profiles: [seven]
    environment: { <<: *member-environment, NODE_ID: node-4 }
    volumes: [node-4:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8006:8002']
  node-5:
    <<: *member
    profiles: [seven]
    environment: { <<: *member-environment, NODE_ID: node-5 }
    volumes: [node-5:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8007:8002']
  node-6:
    <<: *member
    profiles: [seven]
    environment: { <<: *member-environment, NODE_ID: node-6 }
    volumes: [node-6:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8008:8002']

  orchestrator:
    <<: *service
    image: ${ORCHESTRATOR_IMAGE:-${CONCORDAT_REGISTRY:-concordat}/orchestrator:0.7.0}
    pull_policy: never
    build: { <<: *build, args: { <<: *build-args, APP: orchestrator } }
    environment:
      <<: *environment
      HTTP_PORT: 8100
      PROTECTION_LEVEL: ${PROTECTION_LEVEL:-standard}
      PAGE_URLS: http://${ADDRESS:-127.0.0.1}:8002,http://${ADDRESS:-127.0.0.1}:8003,http://${ADDRESS:-127.0.0.1}:8004,http://${ADDRESS:-127.0.0.1}:8005
    volumes: [orchestrator:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8100:8100']
  security-monitor:
    <<: *service
    image: ${SECURITY_MONITOR_IMAGE:-${CONCORDAT_REGISTRY:-concordat}/security-monitor:0.7.0}
    pull_policy: never
    build: { <<: *build, args: { <<: *build-args, APP: security-monitor } }
    environment: { <<: *environment, HTTP_PORT: 8101, PROTECTION_LEVEL: '${PROTECTION_LEVEL:-standard}' }
    volumes: [security-monitor:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8101:8101']
  validator:
    <<: *service
    image: ${VALIDATOR_IMAGE:-${CONCORDAT_REGISTRY:-concordat}/validator:0.7.0}
    pull_policy: never
    build: { <<: *build, args: { <<: *build-args, APP: validator } }
    environment: { <<: *environment, HTTP_PORT: 8102, NODE_ID: validator }
    volumes: [validator:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8102:8102']
  memory-logger:
    <<: *service
    image: ${MEMORY_LOGGER_IMAGE:-${CONCORDAT_REGISTRY:-concordat}/memory-logger:0.7.0}
    pull_policy: never
    build: { <<: *build, args: { <<: *build-args, APP: memory-logger } }
    environment: { <<: *environment, HTTP_PORT: 8103 }
    volumes: [memory-logger:/swarm]
    ports: ['${ADDRESS:-127.0.0.1}:8103:8103']

  # Runs a command as a client: `docker compose run --rm concordat state put color blue`
  concordat: &command
    <<: *service
    image: ${CLI_IMAGE:-${CONCORDAT_REGISTRY:-concordat}/cli:0.7.0}
    pull_policy: never
    build: { <<: *build, args: { <<: *build-args, APP: cli } }
    profiles: [tools]
    depends_on: []
    restart: 'no'
    init: true
    # The command runs as the host's user who owns this directory, so that this user owns the files that it writes. It
    # keeps two capabilities for its volumes, which belong to user 10001. Docker creates a missing directory as root.
    user: 0:0
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETPCAP, SETUID]
    working_dir: /files
    entrypoint:
      - sh
      - -euc
      - |
        # A proxy cannot reach these services. Webhooks still use it, with the exceptions that Docker has passed.
        no_proxy=$${no_proxy:-$${NO_PROXY:-}}
        if [ "$$no_proxy" != '*' ]; then no_proxy=$$SERVICE_NAMES$${no_proxy:+,$$no_proxy}; fi
        export no_proxy NO_PROXY="$$no_proxy"
        if [ "$$(id -u)" != 0 ]; then exec node /concordat/app/main.cjs "$$@"; fi
        if [ "$$(stat -c %u /files)" = 0 ]; then chown --reference=/owner /files; fi
        exec setpriv --reuid "$$(stat -c %u /files)" --regid "$$(stat -c %g /files)" --clear-groups \
          --securebits +no_setuid_fixup --bounding-set -all,+dac_override,+fowner \
          --inh-caps +dac_override,+fowner --ambient-caps +dac_override,+fowner node /concordat/app/main.cjs "$$@"
      - concordat
    environment: &command-environment
      CONCORDAT_CONTEXT: /swarm/context.json
      # The client's key and ticket store must outlast the container.
      HOME: /swarm/home
      SERVICE_NAMES: node-0,node-1,node-2,node-3,node-4,node-5,node-6,orchestrator,security-monitor,validator,memory-logger,prometheus
      CONCORDAT_PAGE_URL: http://${ADDRESS:-127.0.0.1}:8002
      NATS_NKEY_FILE: /swarm/nats.nk
      NATS_TLS_CA_FILE: /swarm/ca.pem
    volumes:
      - client:/swarm
      - ./client-files:/files:z
      - ./observability/prometheus:/owner:ro
  # Runs a command with the operator's key, and with the members' keys, which sign admissions and invitations. The
  # client's container must have neither.
  operator:
    <<: *command
    environment: { <<: *command-environment, CONCORDAT_CONTEXT: /identities/operator/context.json }
    tmpfs: [/tmp, /identities]
    volumes:
      - operator:/swarm
      - ./operator-files:/files:z
      - ./observability/prometheus:/owner:ro
      - operator:/identities/operator
      - node-0:/identities/node-0:ro
      - node-1:/identities/node-1:ro
      - node-2:/identities/node-2:ro
      - node-3:/identities/node-3:ro
      - node-4:/identities/node-4:ro
      - node-5:/identities/node-5:ro
      - node-6:/identities/node-6:ro

  # Prometheus and Grafana have no login for readers, so ADDRESS does not apply to them.
  prometheus:
    <<: *hardened
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    entrypoint:
      - prometheus
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
      - --storage.tsdb.retention.size=2GB
    networks: [api, dashboards]
    volumes:
      - ./observability/prometheus:/etc/prometheus:ro
      - prometheus:/prometheus
    ports: ['127.0.0.1:9090:9090']
  grafana:
    <<: *hardened
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.3.1}
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:-admin}
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      # Grafana would send its queries to a proxy, which cannot reach Prometheus. This replaces Docker's noProxy.
      NO_PROXY: &grafana-exceptions prometheus,${NO_PROXY:-}
      no_proxy: *grafana-exceptions
    # Agents run in the network `api`, and must not reach Grafana's login.
    networks: [dashboards]
    depends_on: [prometheus]
    volumes:
      - ./observability/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./observability/grafana/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana
    ports: ['127.0.0.1:3000:3000']

networks:
  broker:
  api:
  dashboards:

volumes:
  authority:
  operator:
  client:
  nats-0:
  nats-1:
  nats-2:
  node-0:
  node-1:
  node-2:
  node-3:
  node-4:
  node-5:
  node-6:
  orchestrator:
  security-monitor:
  validator:
  memory-logger:
  prometheus:
  grafana:
