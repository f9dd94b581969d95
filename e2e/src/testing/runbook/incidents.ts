import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { nativeHash, readKeyFile } from '@concordat/crypto';
import { clientId, digest, Epochs, genesisFromJson, sequence, subjectsOf, view } from '@concordat/protocol';
import { until } from '@concordat/until';
import { signedMessage } from '../liar';
import { LockedSwarm } from '../locked-swarm';
import type { MemberProcess } from '../swarm';
import { OperatorShell } from './operator-shell';

const genesisOf = ({ provisioned }: LockedSwarm): unknown =>
  JSON.parse(readFileSync(provisioned.file('operator', 'genesis.json'), 'utf8'));

/** A provisioned swarm with TLS, nkeys, tokens and guards, and the situations that the runbook's lines respond to. */
export class Incidents {
  private tickets = 0;
  private admission: Promise<unknown> | undefined;

  private constructor(
    readonly swarm: LockedSwarm,
    readonly shell: OperatorShell,
    /** A client with the operator's key. */
    readonly client: SwarmClient,
    private readonly home: string,
  ) {}

  static async start(): Promise<Incidents> {
    const home = realpathSync(mkdtempSync(join(tmpdir(), 'concordat-runbook-')));
    const token = randomBytes(32).toString('hex');
    const tokens = [
      { name: 'on-call', role: 'operator', token_sha256: createHash('sha256').update(token).digest('hex') },
    ];
    writeFileSync(join(home, 'tokens.json'), JSON.stringify(tokens));
    const swarm = await LockedSwarm.start({
      API_TOKENS_FILE: join(home, 'tokens.json'),
      HTTP_NAMES: 'node-0,node-1,node-2,node-3,orchestrator,security-monitor,memory-logger',
      HEAD_INTERVAL_MS: '1000',
      // On a busy machine, neither the members nor the orchestrator may replace the leader by themselves.
      STATUS_INTERVAL_MS: '500',
      PHASE_TIMEOUT_MS: '5000',
      PROTECTION_LEVEL: 'minimal',
    });
    writeFileSync(join(swarm.provisioned.folder, 'token.txt'), `${token}\n`);
    const client = await connect({
      servers: [swarm.urlOf('node-0'), swarm.urlOf('node-1')],
      genesis: genesisOf(swarm),
      keyFile: swarm.provisioned.file('operator', 'operator.json'),
      ca: readFileSync(swarm.authority, 'utf8'),
      token,
    });
    return new Incidents(swarm, await OperatorShell.open(swarm, home), client, home);
  }

  async stop(): Promise<void> {
    await this.client.close();
    this.shell.close();
    await this.swarm.stop();
    rmSync(this.home, { recursive: true, force: true });
  }

  process(name: string): MemberProcess {
    return this.swarm.processes.find((each) => each.name === name)!;
  }

  /** Starts a stopped guard, and waits until it is healthy. */
  async restart(name: string): Promise<void> {
    this.process(name).start();
    await until(`${name} is healthy`, async () => (await this.swarm.ask(name, '/health')).status === 200);
    await this.swarm.ready();
  }

  /** Returns the id of a decided proposal. */
  async proposal(): Promise<string> {
    return String((await this.shell.json('concordat decide important'))['proposal_id']);
  }

  /** Returns the id of a ticket whose executor started it and reported no outcome. */
  async unsureTicket(): Promise<number> {
    const { tickets } = this.client;
    const me = clientId(nativeHash, readKeyFile(this.swarm.provisioned.file('operator', 'operator.json')).publicKey);
    await tickets.setPolicy({
      name: 'pay',
      kinds: ['pay'],
      requesters: 'anybody',
      rule: 0,
      executors: [me],
      settle_ms: 1_000,
    });
    const action = { kind: 'pay', arguments: { amount: 5 } };
    const ticket = await tickets.request({ ...action, key: `invoice-${++this.tickets}` });
    await tickets.start(ticket.id, { ...action, store: 'ledger' });
    return (await tickets.wait(ticket, { until: ['unsure'] })).id;
  }

  /** Admits the client `planner`, unless an earlier step has done so. */
  admittedClient(): Promise<unknown> {
    return (this.admission ??= this.shell.json('concordat client grant planner --dir . --out ~/planner'));
  }

  /** Sends two contradictory votes with a member's key, as a second process with that key would. Requires epoch 0. */
  async contradictoryVotes(name: string): Promise<void> {
    const { provisioned } = this.swarm;
    const genesis = genesisFromJson(genesisOf(this.swarm));
    const committee = new Epochs(nativeHash, genesis.table).newest;
    const key = readKeyFile(provisioned.file(name, 'key.json'));
    const bus = await provisioned.connect(name);
    try {
      const status = await this.client.call('get_cluster_status');
      const place = { view: view(status.current_view), sequence: sequence(status.executed_sequence + 4) };
      for (const letter of 'ab') {
        const vote = { kind: 'prepare', ...place, digest: digest(letter.repeat(64)) } as const;
        bus.publish(
          subjectsOf(genesis.swarm).consensus(name, 'prepare'),
          signedMessage({ genesis }, name, key, committee, vote),
        );
      }
      await until('the members have evidence', async () => (await this.client.call('list_evidence')).evidence[0]);
    } finally {
      await bus.close();
    }
  }

  /** Stops the memory logger after it has logged more entries, and deletes its data. Returns its data directory. */
  async loseAuditLog(): Promise<string> {
    const witnessed = async (): Promise<number> => (await this.client.call('list_log_heads')).log_heads[0]?.size ?? 0;
    const size = Number((await this.shell.json('concordat audit log verify'))['size']);
    await this.proposal();
    await until('the members witness a longer log', async () => (await witnessed()) > size);
    await this.process('memory-logger').end('SIGKILL');
    const folder = this.swarm.provisioned.settings('memory-logger')['DATA_DIR']!;
    rmSync(folder, { recursive: true });
    return folder;
  }
}
