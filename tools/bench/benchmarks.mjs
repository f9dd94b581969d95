/**
 * The benchmarks by name. `file` is a Python script, or a module that exports `main(...args)`. A benchmark with
 * `processes` starts members or guards, so it needs the built bundles and a nats-server. One with `browser` needs
 * Chromium.
 *
 * @type {Readonly<Record<string, { file: string, about: string, args?: string, processes?: true, browser?: true }>>}
 */
export const BENCHMARKS = {
  agents: {
    file: 'swarm/agents/main.ts',
    about: 'the rates of independent agents beside etcd, with the CPU time, signatures and messages of a call (Linux)',
    args: '[ETCD_BINARY | none] [all | decide,put,get,lock,ticket] [64,1000] [http | nats | both] [pbft | hotstuff | both] [guards]',
    processes: true,
  },
  releases: {
    file: 'swarm/releases/main.ts',
    about: 'the latency, throughput and CPU time of this checkout, compared with earlier releases (Linux)',
    args: '[all | SCENARIO,...] [ROUNDS] [pbft | hotstuff | both] [VERSION or CHECKOUT,...]',
    processes: true,
  },
  'fast-path': {
    file: 'swarm/fast-path.ts',
    about: 'the latency of a decision with and without the fast path',
    args: '[CHECKOUT [CASE]]',
    processes: true,
  },
  'state-peers': {
    file: 'swarm/state-peers.ts',
    about: 'the shared state compared with NATS KV and etcd',
    args: '[ETCD_BINARY] [small|bulk|both]',
    processes: true,
  },
  clients: {
    file: 'swarm/admitted-clients.ts',
    about: 'put and get with many admitted clients, compared with 0.3.0',
    args: '[CLIENTS] [ROUNDS]',
    processes: true,
  },
  reads: {
    file: 'swarm/reads.ts',
    about: 'the rate of reads, and the share of them that is not ordered',
    args: '[pbft | hotstuff | both]',
    processes: true,
  },
  epochs: {
    file: 'swarm/epochs.ts',
    about: "the second start of the command, both clients and the approvers' page, in an old and a new swarm",
    args: '[EPOCHS] [ROUNDS]',
    processes: true,
    browser: true,
  },
  'test-swarm': {
    file: 'swarm/test-swarm.ts',
    about: 'the start of the in-process test swarm, compared with `concordat up`',
    args: '[ROUNDS]',
    processes: true,
  },
  'app-code': {
    file: 'libraries/app-libraries.ts',
    about: 'the size, loading cost and steps of valibot, zod and a hash in an application',
    args: '[DIRECTORY with these packages]',
  },
  apps: {
    file: 'swarm/apps.ts',
    about: "an application's call compared with a put, and with compare-and-swap on one counter",
    args: '[pbft | hotstuff | both] [ROUNDS]',
    processes: true,
  },
  'app-burst': {
    file: 'swarm/app-burst.ts',
    about: 'how many requests members order for 500 parallel calls of an application',
    args: '[pbft | hotstuff | both]',
    processes: true,
  },
  'held-locks': {
    file: 'swarm/held-locks.ts',
    about: 'how many renewals of 100 held locks are ordered',
    args: '[pbft | hotstuff | both] [SECONDS]',
    processes: true,
  },
  overload: {
    file: 'swarm/overload/main.ts',
    about: 'view changes, locks, throughput and fairness at ten times the load that saturates a swarm',
    args: '[all | KIND,...] [pbft | hotstuff | both]',
    processes: true,
  },
  attacked: {
    file: 'swarm/attacked/main.ts',
    about: 'the throughput and longest call beside one member that slows the swarm, compared with a healthy swarm',
    args: '[all | STRATEGY,...] [pbft | hotstuff | both] [ROUNDS]',
    processes: true,
  },
  'view-change': {
    file: 'swarm/view-change.ts',
    about: 'the time that a planned change of the leader costs under load, also past a member that is down',
    args: '[pbft | hotstuff | both]',
    processes: true,
  },
  delay: {
    file: 'swarm/delay.ts',
    about: 'the latency of each call with 20 ms of delay between members',
    args: '[pbft | hotstuff | both] [decision,put,get,lock,ticket]',
    processes: true,
  },
  disk: {
    file: 'swarm/disk.ts',
    about: 'the measured disk use compared with the prediction of capacity.md',
    args: '[pbft | hotstuff | both] [CALLS]',
    processes: true,
  },
  sizes: {
    file: 'swarm/sizes.ts',
    about: 'latency, CPU time and messages by the number of members',
    args: '[pbft | hotstuff | both] [4,7,10,16]',
    processes: true,
  },
  'state-size': {
    file: 'swarm/state-size.ts',
    about: 'the cost of a large shared state',
    args: '[checkpoints | members]',
    processes: true,
  },
  tickets: { file: 'swarm/tickets.ts', about: 'the latency and throughput of tickets', processes: true },
  'ticket-year': {
    file: 'ticket-year/main.ts',
    about: '400 days of tickets on virtual time, and real members that open the resulting state (Linux)',
    args: '[all | defaults | busy] [DAYS]',
    processes: true,
  },
  'audit-year': {
    file: 'libraries/audit-year.ts',
    about: "the size of the audit log's archive after 400 days, and the time to open and search it",
    args: '[TICKETS_PER_DAY] [DAYS]',
  },
  'mcp-proxy': {
    file: 'swarm/mcp-proxy.ts',
    about: 'the time that the MCP proxy adds to an unprotected call',
    args: '[CALLS_PER_ROW]',
    processes: true,
  },
  ballots: { file: 'swarm/ballots.ts', about: 'each phase of a secret ballot on real members', processes: true },
  start: {
    file: 'swarm/start.ts',
    about: 'the time that short commands take, and the memory of `concordat up`',
    args: '[CHECKOUT]',
    processes: true,
  },
  idle: {
    file: 'swarm/idle.ts',
    about: 'the messages and CPU time of an idle `concordat up`, and its first request afterwards (Linux)',
    args: '[CHECKOUT [PAUSES]]',
    processes: true,
  },
  reaction: {
    file: 'swarm/reaction.ts',
    about: 'the time to react to a crash, an attack or a membership change, beside its target',
    args: '[failover,membership,reports,lock,attacks,restart]',
    processes: true,
  },
  endurance: {
    file: 'endurance/main.ts',
    about: 'whether memory, disk, open files and latency level off, with a restart or new epoch every SECONDS (Linux)',
    args: '[MINUTES [pbft | hotstuff [SECONDS]]]',
    processes: true,
  },
  'false-alarms': {
    file: 'swarm/false-alarms.ts',
    about: "the guards' alarms in an honest swarm with distance, epoch changes and restarts",
    args: '[pbft | hotstuff | both] [0,80,160] [MINUTES]',
    processes: true,
  },
  validator: {
    file: 'validator/latency.mjs',
    about: "the validator's response time and message rate",
    args: '[REQUESTS_PER_ROW]',
    processes: true,
  },
  signatures: {
    file: 'libraries/signatures.mjs',
    about: 'signing and verifying with each backend',
    args: '[SECONDS_PER_ROW]',
  },
  certificates: {
    file: 'libraries/certificates.mjs',
    about: 'a list of Ed25519 signatures compared with one BLS aggregate',
    args: '[ROUNDS_PER_ROW]',
  },
  votes: {
    file: 'libraries/votes.mjs',
    about: 'encrypting, verifying and counting secret votes',
    args: '[ROUNDS_PER_ROW]',
  },
  detection: {
    file: 'libraries/detection.mjs',
    about: 'the recall and precision of threat detection in the simulator',
    args: '[--seeds N] [--from SEED] [--tuned] [--protection LEVEL] [--engine NAME] [--protocol-version N] [--distance MS] [--only attacks | honest | A,B]',
  },
  python: {
    file: 'python_client.py',
    about: 'the Python client on a running swarm',
    args: 'SERVER[,SERVER...] GENESIS [--threads N] [--seconds N] [--unsigned]',
  },
};
