import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { ensureKeyFile } from '@concordat/crypto';
import { CLI, concordat } from '../testing/command-line';
import { LocalUp, type UpReady } from '../testing/local-up';
import { untilServed } from '../testing/recordings';
import { GENEROUS_TIMEOUTS } from '../testing/timeouts';
import type { SwarmAccess } from './drivers/driver';
import { withClockIn } from './installation';

export type Role = 'operator' | 'executor' | 'alice' | 'bob';

/** Returns the client of a command's version, because this version's client cannot call members of older releases. */
function clientBeside(cli: string): { readonly connect: typeof connect } {
  if (cli === CLI) return { connect };
  return createRequire(__filename)(join(dirname(cli), '../../client/index.cjs')) as { connect: typeof connect };
}

/** A swarm that `concordat up` runs, with a client for each role. */
export class ScenarioSwarm {
  private constructor(
    private readonly up: LocalUp,
    /** The directory in which `concordat up` runs. */
    readonly project: string,
    readonly access: SwarmAccess,
    readonly clients: Readonly<Record<Role, SwarmClient>>,
  ) {}

  /** Starts a swarm below `parent`. All swarms there have the same executor and approvers. */
  static async start(parent: string, cli: string, ...args: readonly string[]): Promise<ScenarioSwarm> {
    const project = mkdtempSync(join(parent, 'project-'));
    // Reading the offset slows every use of the clock, so the swarm that all scenarios share has none.
    return ScenarioSwarm.launch(project, cli, args, args.length === 0 ? {} : withClockIn(project));
  }

  private static async launch(
    project: string,
    cli: string,
    args: readonly string[],
    variables: NodeJS.ProcessEnv,
  ): Promise<ScenarioSwarm> {
    const parent = dirname(project);
    const folder = join(project, '.concordat/local');
    const env = { ...process.env, ...GENEROUS_TIMEOUTS, ...variables, NODE_ID: 'launcher' };
    const up = await LocalUp.launch({ command: process.execPath, args: [cli], env }, folder, ['--no-guards', ...args]);
    if (cli === CLI) await untilServed((up.ready as UpReady).nodes.map(({ url }) => url));
    const server = up.urlOf('node-0');
    // Beside the operator's key, the genesis would make commands treat the swarm as local.
    const genesisFile = join(project, 'public/genesis.json');
    cpSync(join(folder, 'genesis.json'), genesisFile);
    const genesis: unknown = JSON.parse(readFileSync(genesisFile, 'utf8'));
    const clientOf = (role: Role): Promise<SwarmClient> => {
      const keyFile = join(role === 'operator' ? folder : parent, `${role}.json`);
      ensureKeyFile(keyFile, 'ed25519');
      return clientBeside(cli).connect({ servers: server, genesis, keyFile });
    };
    const clients = {
      operator: await clientOf('operator'),
      executor: await clientOf('executor'),
      alice: await clientOf('alice'),
      bob: await clientOf('bob'),
    };
    const keyFile = join(parent, 'executor.json');
    cpSync(keyFile, join(folder, 'approvals/functions/key.json'));
    return new ScenarioSwarm(up, project, { folder, server, genesisFile, keyFile }, clients);
  }

  /** Starts a swarm of one member from a snapshot of this one, and resumes its tickets. */
  async startSuccessor(): Promise<ScenarioSwarm> {
    const file = join(mkdtempSync(join(this.project, 'backup-')), 'snapshot');
    expect(await concordat('operator', 'snapshot', 'save', file, '--swarm', this.access.folder)).toMatchObject({
      exitCode: 0,
    });
    const successor = await ScenarioSwarm.start(dirname(this.project), CLI, '--from-snapshot', file, '--nodes', '1');
    await successor.clients.operator.tickets.resume('all');
    return successor;
  }

  /** Restarts this swarm with the current version, which migrates it if its protocol is no longer served. */
  async restart(variables: NodeJS.ProcessEnv = {}): Promise<ScenarioSwarm> {
    await this.closeClients();
    await this.up.end();
    return ScenarioSwarm.launch(this.project, CLI, [], variables);
  }

  /** Restarts this swarm of one member with the current version, and upgrades it to the current protocol. */
  async upgrade(): Promise<ScenarioSwarm> {
    const upgraded = await this.restart(withClockIn(this.project));
    expect(await concordat('member', 'upgrade', '--swarm', this.access.folder)).toMatchObject({ exitCode: 0 });
    return upgraded;
  }

  /** Sets the clock of a swarm's only member, and moves log time there with a write. */
  async setClockAhead(aheadMs: number): Promise<void> {
    writeFileSync(join(this.project, 'node-0'), String(aheadMs));
    // The member now rejects the deadlines that this process signs, so the write is unsigned.
    const unsigned = await connect({ servers: this.access.server, unverified: true });
    await unsigned.state.put('ahead', String(aheadMs)).finally(() => unsigned.close());
  }

  async stop(): Promise<void> {
    await this.closeClients();
    await this.up.stop();
  }

  private async closeClients(): Promise<void> {
    await Promise.all(Object.values(this.clients).map((client) => client.close()));
  }
}
