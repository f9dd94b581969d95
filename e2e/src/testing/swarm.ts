import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { blsKeyOf, createKeyFile, nativeHash, readKeyFile, signatureSuite, type StoredKey } from '@concordat/crypto';
import { appoint, type GuardRole, type KeySigner } from '@concordat/guards';
import { findNatsServer, startNatsServer, type NatsServer } from '@concordat/nats';
import {
  createEpochTable,
  digest,
  genesisFromJson,
  genesisToJson,
  nodeId,
  PROTOCOL_VERSION,
  swarmId,
  type CertificateForm,
  type EngineName,
  type EpochTable,
  type Genesis,
  type SignatureScheme,
} from '@concordat/protocol';
import type { GuardIdentity } from '@concordat/service';
import { until } from '@concordat/until';
import { freePort } from './free-port';
import { GENEROUS_TIMEOUTS, REQUEST_TIMEOUT_MS } from './timeouts';

/** The root of the checkout. The bundles under test are in its `dist` directory. */
export const ROOT = resolve(__dirname, '../../..');
const MEMBER = join(ROOT, 'dist/apps/consensus-node/main.cjs');
/** The validity of the guards' appointments, which is longer than any test or endurance run. */
const APPOINTED_MS = 8 * 24 * 3_600_000;

/** The options for starting a swarm. */
export interface SwarmOptions {
  /** The swarm's name. */
  readonly swarm?: string;
  readonly nodes?: number;
  readonly scheme?: SignatureScheme;
  /** The consensus engine. Default: PBFT. */
  readonly engine?: EngineName;
  /** The form of certificates. Default: lists of signatures. */
  readonly certificateForm?: CertificateForm;
  /**
   * With `generous` timeouts, the default, a slow machine causes no view change. A test that needs failover uses the
   * `production` timeouts, and must tolerate unplanned view changes. Settings in `environment` override both.
   */
  readonly timeouts?: 'generous' | 'production';
  readonly environment?: Readonly<Record<string, string>>;
  /** The broker to use, which is stopped together with the swarm. Default: a new nats-server. */
  readonly broker?: Pick<NatsServer, 'url' | 'stop'>;
  /** The broker URL for each member. Default: the broker's own URL. */
  readonly natsUrls?: readonly string[];
  /** The checkpoint interval in the genesis. The window size is set to twice this value. */
  readonly checkpointInterval?: number;
  /** The capacity of the client table. */
  readonly clientsMax?: number;
  /** Whether the members generate a swarm key. */
  readonly thresholdKey?: boolean;
  /** The protocol version in the genesis. Default: the newest. */
  readonly protocol?: number;
  /** The program that the members run. Default: the build under test. */
  readonly program?: string;
  /** The program and additional environment of each member. Default: those of the test. */
  readonly hosts?: readonly {
    readonly program?: string;
    readonly environment: Readonly<Record<string, string>>;
  }[];
}

/** The start timeout for every four members. It grows with the swarm, because the members share the machine. */
const START_MS = 60_000;

/** The number of lines from a member's log to include in a failure message. */
const LOG_LINES = 20;

const DECIDE_PATH = '/api/v1/propose?wait=true';

/** An HTTP response. */
export interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown>;
}

/** Returns the path of the nats-server binary for tests. */
export function natsServerBinary(): string {
  const binary = findNatsServer(process.env);
  if (binary === undefined) throw new Error('no nats-server: npm test finds or installs one');
  return binary;
}

/** Returns a copy of the member table with the swarm key enabled. */
const sharingKey = (table: EpochTable, keys: readonly StoredKey[]): EpochTable => ({
  ...table,
  thresholdKey: true,
  members: table.members.map((member, index) => ({
    ...member,
    bls: blsKeyOf(keys[index]?.privateKey ?? new Uint8Array(0)),
  })),
});

/** A member that runs as a child process. Its data persists across restarts. */
export class MemberProcess {
  /** The signal or exit code of each exit that the test did not request. */
  readonly unexpectedExits: string[] = [];
  private child: ChildProcess | undefined;
  private asked = false;

  constructor(
    readonly name: string,
    readonly url: string,
    private readonly folder: string,
    private environment: Readonly<Record<string, string>>,
    private program = MEMBER,
  ) {}

  get pid(): number | undefined {
    return this.child?.pid;
  }

  get isRunning(): boolean {
    return this.child?.exitCode === null && this.child.signalCode === null;
  }

  /** Returns the member's log, for use in failure messages. */
  log(): string {
    const path = join(this.folder, 'member.log');
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }

  /** Sets the program for the next start. Default: the build under test. */
  install(program = MEMBER): void {
    this.program = program;
  }

  /** Starts the process. The settings in `more` also apply to later starts. */
  start(more: Readonly<Record<string, string>> = {}): void {
    this.environment = { ...this.environment, ...more };
    const log = openSync(join(this.folder, 'member.log'), 'a');
    this.child = spawn(process.execPath, [this.program], {
      stdio: ['ignore', log, log],
      env: { ...process.env, ...this.environment },
    });
    closeSync(log);
    this.asked = false;
    this.child.once('exit', (code, signal) => {
      if (this.asked) return;
      const end = signal ?? `exit code ${String(code)}`;
      this.unexpectedExits.push(end);
      // Print the member's log now, because it is deleted with the swarm's directory. The test usually fails only
      // later, in a request to another member, and that error would not show this log.
      process.stderr.write(`${this.name} ended by itself: ${end}. ${this.loggedLast()}\n`);
    });
  }

  private loggedLast(): string {
    return `It logged last:\n${this.log().split('\n').slice(-LOG_LINES).join('\n')}`;
  }

  /** Sends a signal to the process and waits for it to exit. */
  async end(signal: NodeJS.Signals): Promise<void> {
    const { child } = this;
    if (child === undefined || !this.isRunning) return;
    this.asked = true;
    const gone = new Promise<void>((done) => child.once('exit', () => done()));
    child.kill(signal);
    await gone;
  }

  /** Suspends the process with SIGSTOP, which it cannot detect. */
  freeze(): void {
    this.child?.kill('SIGSTOP');
  }

  /** Resumes a frozen process. */
  thaw(): void {
    this.child?.kill('SIGCONT');
  }

  async get(path: string): Promise<Answer> {
    return answerOf(await fetch(`${this.url}${path}`, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }));
  }

  async post(path: string, body: unknown, more: Readonly<Record<string, string>> = {}): Promise<Answer> {
    const headers = { 'content-type': 'application/json', ...more };
    const init = { method: 'POST', headers, body: JSON.stringify(body) };
    try {
      return await answerOf(
        await fetch(`${this.url}${path}`, { ...init, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }),
      );
    } catch (error) {
      throw new Error(`${this.name} does not answer ${path}. ${this.loggedLast()}`, { cause: error });
    }
  }

  /**
   * Proposes a value and waits for its decision. A member that was stalled for a second responds with NO_QUORUM until
   * the next heartbeats arrive. It has then not accepted the proposal, so this method sends it again, as clients do.
   */
  async decide(value: unknown, more: Record<string, unknown> = {}): Promise<Record<string, unknown>> {
    const { response } = await until(`${this.name} reaches a quorum`, async () => {
      const response = this.post(DECIDE_PATH, { value, ...more });
      // Any other failure ends the polling, because the member may have accepted the proposal.
      return (await response.then(lacksQuorum, () => false)) ? undefined : { response };
    });
    return decisionIn(await response);
  }

  /** Like `decide`, but rejects at once if the member has no quorum. */
  async decideOnce(value: unknown, more: Record<string, unknown> = {}): Promise<Record<string, unknown>> {
    return decisionIn(await this.post(DECIDE_PATH, { value, ...more }));
  }

  /** Waits until this member has executed a proposal, and returns the decision. */
  decided(proposalId: unknown): Promise<Record<string, unknown>> {
    return until(`${this.name} has decided ${String(proposalId)}`, async () =>
      decisionIn(await this.get(`/api/v1/consensus/${String(proposalId)}`)),
    );
  }

  /**
   * Waits until this member gets a proposal decided. With production timeouts, use this instead of `healthy` after a
   * restart: a PBFT member that has requested a view change alone stays `degraded` until the others change views too.
   */
  async serving(): Promise<void> {
    await until(`${this.name} gets a proposal decided`, () => this.decideOnce({ serving: this.name }));
  }

  async healthy(deadlineMs?: number): Promise<Record<string, unknown>> {
    const health = await until(
      `${this.name} healthy`,
      async () => {
        const { status, body } = await this.get('/api/v1/health');
        return status === 200 && body['status'] === 'healthy' ? body : undefined;
      },
      deadlineMs,
    );
    if (health['node_id'] !== this.name)
      throw new Error(`${String(health['node_id'])} answers in the place of ${this.name}`);
    return health;
  }
}

const lacksQuorum = ({ body }: Answer): boolean =>
  (body['error'] as { code: string } | undefined)?.code === 'NO_QUORUM';

function decisionIn({ status, body }: Answer): Record<string, unknown> {
  if (status !== 200 || body['status'] !== 'decided')
    throw new Error(`not decided: ${String(status)} ${JSON.stringify(body).slice(0, 300)}`);
  return body;
}

async function answerOf(response: Response): Promise<Answer> {
  const text = await response.text();
  return { status: response.status, body: (text === '' ? {} : JSON.parse(text)) as Record<string, unknown> };
}

/** Starts a service and waits until its health check passes. */
async function startUntilHealthy(service: MemberProcess): Promise<MemberProcess> {
  service.start();
  await until(`${service.name} hears the swarm`, async () => (await service.get('/health')).status === 200);
  return service;
}

/** A swarm of real processes on a real nats-server, in a temporary folder. */
export class Swarm {
  private constructor(
    readonly folder: string,
    readonly genesis: Genesis,
    readonly nats: Pick<NatsServer, 'url' | 'stop'>,
    /** The operator's key, which may request changes to the member table. */
    readonly operator: StoredKey,
    private readonly environment: Readonly<Record<string, string>>,
    private readonly timeouts: Readonly<Record<string, string>>,
  ) {}

  private readonly processes: MemberProcess[] = [];
  /** The processes other than members, such as guards. */
  private readonly services: MemberProcess[] = [];

  /** All member processes, starting with those in the genesis. */
  get members(): readonly MemberProcess[] {
    return this.processes;
  }

  /** Starts a swarm and waits until every member is healthy. */
  static async start(options: SwarmOptions = {}): Promise<Swarm> {
    const { swarm: called = 'e2e', nodes = 4, scheme = 'ed25519', engine = 'pbft', environment = {} } = options;
    if (!existsSync(MEMBER)) throw new Error('dist is missing: run npm run build');
    const folder = mkdtempSync(join(tmpdir(), 'concordat-e2e-'));
    const names = Array.from({ length: nodes }, (_, index) => nodeId(`node-${String(index)}`));
    const keys = names.map((name) => {
      mkdirSync(join(folder, name), { mode: 0o700 });
      return createKeyFile(join(folder, name, 'key.json'), scheme);
    });
    const { certificateForm = 'signature-list' } = options;
    const members = keys.map(({ publicKey, privateKey }, index) => ({
      nodeId: names[index] ?? nodeId('nobody'),
      publicKey,
      ...(certificateForm === 'bls-aggregate' ? { bls: blsKeyOf(privateKey) } : {}),
    }));
    const operator = createKeyFile(join(folder, 'operator.json'), scheme);
    const table = createEpochTable({
      engine,
      certificateForm,
      members,
      signatureScheme: scheme,
      operators: [operator.publicKey],
      ...(options.clientsMax === undefined ? {} : { clientsMax: options.clientsMax }),
      protocol: options.protocol ?? PROTOCOL_VERSION,
      ...(options.checkpointInterval === undefined ? {} : { checkpointInterval: options.checkpointInterval }),
    });
    const founding = options.thresholdKey === true ? sharingKey(table, keys) : table;
    const genesis: Genesis = { swarm: called, random: digest(randomBytes(32).toHex()), table: founding };
    writeFileSync(join(folder, 'genesis.json'), JSON.stringify(genesisToJson(genesis)));
    const nats = options.broker ?? (await startNatsServer({ binary: natsServerBinary() }));
    const timeouts = options.timeouts === 'production' ? {} : GENEROUS_TIMEOUTS;
    const swarm = new Swarm(folder, genesis, nats, operator, environment, timeouts);
    for (const [index, name] of names.entries())
      await swarm.make(name, { NATS_URL: options.natsUrls?.[index] ?? nats.url });
    for (const [index, member] of swarm.members.entries()) {
      const host = options.hosts?.[index];
      member.install(host?.program ?? options.program);
      member.start(host?.environment);
    }
    try {
      await swarm.healthy();
    } catch (error) {
      await swarm.stop();
      throw error;
    }
    return swarm;
  }

  /**
   * Takes over a directory with the layout of `concordat up`, and starts a broker for it. Does not start the members.
   * `stop` deletes the directory.
   */
  static async open(folder: string, environment: Readonly<Record<string, string>> = {}): Promise<Swarm> {
    const genesis = genesisFromJson(JSON.parse(readFileSync(join(folder, 'genesis.json'), 'utf8')));
    const operator = readKeyFile(join(folder, 'operator.json'));
    const nats = await startNatsServer({ binary: natsServerBinary() });
    const swarm = new Swarm(folder, genesis, nats, operator, environment, GENEROUS_TIMEOUTS);
    const names = readdirSync(folder).filter((name) => /^node-\d+$/.test(name));
    for (const name of names.sort()) {
      const isFounder = genesis.table.members.some((member) => member.nodeId === name);
      await swarm.make(name, { NATS_URL: nats.url, JOIN: String(!isFounder) });
    }
    return swarm;
  }

  /** Creates a node with a new key that is not yet in the member table. Does not start the node. */
  async add(name: string): Promise<MemberProcess> {
    mkdirSync(join(this.folder, name), { mode: 0o700 });
    createKeyFile(join(this.folder, name, 'key.json'), this.genesis.table.signatureScheme);
    return this.make(name, { NATS_URL: this.nats.url, JOIN: 'true' });
  }

  private async make(name: string, more: Readonly<Record<string, string>>): Promise<MemberProcess> {
    const port = await freePort();
    const own = join(this.folder, name);
    const made = new MemberProcess(name, `http://127.0.0.1:${String(port)}`, own, {
      // Disable the rate limit, because tests send requests as fast as they can.
      CLIENT_REQUESTS_PER_SECOND: '0',
      ...this.timeouts,
      ...this.environment,
      NODE_ID: name,
      DATA_DIR: join(own, 'data'),
      GENESIS_FILE: join(this.folder, 'genesis.json'),
      KEY_FILE: join(own, 'key.json'),
      NEXT_KEY_FILE: join(own, 'next-key.json'),
      HTTP_HOST: '127.0.0.1',
      HTTP_PORT: String(port),
      ...more,
    });
    this.processes.push(made);
    return made;
  }

  /** Starts a validator and waits until it is healthy. */
  async startValidator(name = 'validator', more: Readonly<Record<string, string>> = {}): Promise<MemberProcess> {
    const settings = { NODE_ID: name, DATA_DIR: join(this.folderOf(name), 'proofs'), ...more };
    return startUntilHealthy(await this.createService(name, 'validator', settings));
  }

  /** Starts an appointed guard, named after its role, and waits until it is healthy. */
  async startGuard(role: GuardRole, more: Readonly<Record<string, string>> = {}): Promise<MemberProcess> {
    const { process } = await this.createGuard(role, more);
    return startUntilHealthy(process);
  }

  /** Creates an appointed guard, and returns its process and identity. Does not start the guard. */
  async createGuard(
    role: GuardRole,
    more: Readonly<Record<string, string>> = {},
    name: string = role,
  ): Promise<{ readonly process: MemberProcess; readonly identity: GuardIdentity }> {
    const own = this.folderOf(name);
    const { signatureScheme: scheme } = this.genesis.table;
    const signerOf = ({ publicKey, privateKey }: StoredKey): KeySigner => ({
      publicKey,
      sign: signatureSuite(scheme).prepareSigner(privateKey),
    });
    const [keyFile, appointmentFile] = [join(own, 'key.json'), join(own, 'appointment.json')];
    const signer = signerOf(createKeyFile(keyFile, scheme));
    const id = swarmId(nativeHash, this.genesis);
    const guard = { nodeId: name, role, publicKey: signer.publicKey, until: Date.now() + APPOINTED_MS };
    const appointment = appoint(id, guard, signerOf(this.operator));
    writeFileSync(appointmentFile, JSON.stringify(appointment));
    const settings = { KEY_FILE: keyFile, APPOINTMENT_FILE: appointmentFile, DATA_DIR: join(own, 'data'), ...more };
    const process = await this.createService(name, role, settings);
    return { process, identity: { nodeId: name, swarmId: id, genesis: this.genesis, signer, appointment } };
  }

  private folderOf(name: string): string {
    const own = join(this.folder, name);
    mkdirSync(own, { mode: 0o700, recursive: true });
    return own;
  }

  /** Creates a service process without starting it. */
  private async createService(
    name: string,
    app: string,
    settings: Readonly<Record<string, string>>,
  ): Promise<MemberProcess> {
    const port = await freePort();
    const environment = {
      GENESIS_FILE: join(this.folder, 'genesis.json'),
      NATS_URL: this.nats.url,
      HTTP_PORT: String(port),
      ...this.timeouts,
      ...settings,
    };
    const program = join(ROOT, 'dist/apps', app, 'main.cjs');
    const service = new MemberProcess(
      name,
      `http://127.0.0.1:${String(port)}`,
      this.folderOf(name),
      environment,
      program,
    );
    this.services.push(service);
    return service;
  }

  /** Returns the member with the given name. */
  named(name: string): MemberProcess {
    return this.member(this.members.findIndex((member) => member.name === name));
  }

  member(index: number): MemberProcess {
    const member = this.members[index];
    if (member === undefined) throw new Error(`no member ${String(index)}`);
    return member;
  }

  async healthy(): Promise<void> {
    try {
      await Promise.all(this.members.map((member) => member.healthy(Math.ceil(this.members.length / 4) * START_MS)));
    } catch (error) {
      throw new Error(this.members.map((member) => `${member.name}: ${member.log().slice(-1500)}`).join('\n'), {
        cause: error,
      });
    }
  }

  /**
   * Proposes a value at the first of `members`, and waits until all of them have executed it, and therefore every
   * earlier decision too. Returns the decision. Default: all running members.
   */
  async decideEverywhere(
    value: unknown,
    members: readonly MemberProcess[] = this.members.filter(({ isRunning }) => isRunning),
  ): Promise<Record<string, unknown>> {
    const [first, ...others] = members;
    if (first === undefined) throw new Error('no member is running');
    const decision = await first.decide(value);
    await Promise.all(others.map((member) => member.decided(decision['proposal_id'])));
    return decision;
  }

  /** Returns the index of the leader, as reported by member `witness`. */
  async leader(witness = 0): Promise<number> {
    const { body } = await this.member(witness).get('/api/v1/health');
    if (body['leader_node'] === undefined) throw new Error(`the health names no leader: ${JSON.stringify(body)}`);
    return this.members.findIndex((member) => member.name === body['leader_node']);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.members, ...this.services].map((member) => member.end('SIGKILL')));
    await this.nats.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
