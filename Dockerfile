# Builds the image of one app: docker build --build-arg APP=consensus-node --tag REGISTRY/consensus-node:VERSION .
# APP is consensus-node, security-monitor, validator, memory-logger, orchestrator or cli.
ARG NODE_IMAGE=node:26.15.1-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /source
COPY package.json package-lock.json ./
RUN npm ci --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error
COPY . .
RUN node scripts/build.mjs && node scripts/image-files.mjs /packed

FROM ${NODE_IMAGE}
ARG APP=consensus-node
ARG VERSION=0.7.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="concordat ${APP}" \
  org.opencontainers.image.description="Byzantine-fault-tolerant consensus over NATS" \
  org.opencontainers.image.licenses="Apache-2.0" \
  org.opencontainers.image.version="${VERSION}" \
  org.opencontainers.image.revision="${REVISION}"
RUN install -d -o 10001 -g 10001 -m 0700 /swarm /data
COPY --from=build /packed/${APP} /concordat
COPY --from=build /source/dist/sbom.cdx.json /source/dist/THIRD-PARTY-LICENSES.txt /source/LICENSE /concordat/
COPY scripts/healthcheck.mjs scripts/given.mjs /concordat/
# A service listens on all interfaces, so it starts only with API_TOKENS_FILE or ALLOW_ANONYMOUS=true.
# The MALLOC_* settings make glibc return freed memory to the operating system after a burst of messages.
ENV NODE_ENV=production \
  MALLOC_MMAP_THRESHOLD_=65536 \
  MALLOC_TRIM_THRESHOLD_=131072 \
  HTTP_HOST=0.0.0.0 \
  HTTP_PORT=8002 \
  DATA_DIR=/data \
  GENESIS_FILE=/swarm/genesis.json \
  KEY_FILE=/swarm/key.json \
  APPOINTMENT_FILE=/swarm/appointment.json
USER 10001:10001
WORKDIR /tmp
EXPOSE 8002
HEALTHCHECK --interval=5s --timeout=10s --start-period=60s --retries=3 CMD ["node", "/concordat/healthcheck.mjs"]
ENTRYPOINT ["node", "--max-semi-space-size=8", "--initial-old-space-size=80", "--heap-growing-percent=100", "--no-allocation-site-pretenuring", "/concordat/app/main.cjs"]
