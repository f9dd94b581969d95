import { cpSync, mkdtempSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { ensureKeyFile } from '@concordat/crypto';
import { CLI, concordat } from '../testing/command-line';
import { LocalUp } from '../testing/local-up';
import { GENEROUS_TIMEOUTS } from '../testing/timeouts';
import type { SwarmAccess } from './drivers/driver';

export type Role = 'operator' | 'executor' | 'alice' | 'bob';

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
    const folder = join(project, '.concordat/local');
    const launch = { command: process.execPath, args: [cli], env: { ...process.env, ...GENEROUS_TIMEOUTS } };
    const up = await LocalUp.launch(launch, folder, ['--no-guards', ...args]);
    const server = up.urlOf('node-0');
    // Beside the operator's key, the genesis would make commands treat the swarm as local.
    const genesisFile = join(project, 'public/genesis.json');
    cpSync(join(folder, 'genesis.json'), genesisFile);
    const genesis: unknown = JSON.parse(readFileSync(genesisFile, 'utf8'));
    const clientOf = (role: Role): Promise<SwarmClient> => {
      const keyFile = join(role === 'operator' ? folder : parent, `${role}.json`);
      ensureKeyFile(keyFile, 'ed25519');
      return connect({ servers: server, genesis, keyFile });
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
    expect(await concordat('snapshot', 'save', file, '--swarm', this.access.folder)).toMatchObject({ exitCode: 0 });
    const successor = await ScenarioSwarm.start(dirname(this.project), CLI, '--from-snapshot', file, '--nodes', '1');
    await successor.clients.operator.tickets.resume('all');
    return successor;
  }

  async stop(): Promise<void> {
    await Promise.all(Object.values(this.clients).map((client) => client.close()));
    await this.up.stop();
  }
}
