import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { normalizeText, shellWord } from '@concordat/protocol';
import { connect } from '../swarm/connect';
import type { SwarmClient } from '../swarm/swarm-client';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { ticketLink } from '../tickets/ticket-id';
import { ensureLocalPolicy, localIdentity } from './local-setup';
import { defaultSwarmFolder, type LocalSwarm, readLocalSwarm } from './local-swarm';

/** The swarm as one call of a protected function uses it. */
export interface ApprovalSwarm {
  readonly tickets: SwarmTickets;
  /** The directory of the default ticket store. */
  readonly storeFolder: () => string;
  /** Creates the policy of a kind if the swarm allows that. Absent unless the swarm is local. */
  readonly ensurePolicy?: (kind: string) => Promise<void>;
  /** Returns the instruction that tells the user how to approve a ticket. */
  readonly howToVote: (id: number) => string;
}

/** Prints a message on standard error, because standard output belongs to the program. */
export const notify = (message: string): void => void process.stderr.write(`concordat: ${message}\n`);

function voteInstruction(id: number, selector = '', member = ''): string {
  const page = normalizeText(process.env['CONCORDAT_PAGE_URL'] ?? '') || member;
  return `run \`concordat ticket vote ${id} approve${selector}\`${page && `, or open ${ticketLink(page, id)}`}`;
}

function userStoreFolder(): string {
  const named = process.env['XDG_STATE_HOME'] ?? '';
  return join(isAbsolute(named) ? named : join(homedir(), '.local', 'state'), 'concordat', 'tickets');
}

/** The connection that concurrent calls share. The last call closes it, so that the process can exit. */
class LocalConnection {
  calls = 0;
  readonly client: Promise<SwarmClient>;
  readonly storeFolder: string;
  private readonly policies = new Map<string, Promise<void>>();

  constructor(readonly swarm: LocalSwarm) {
    const { keyFile, storeFolder } = localIdentity(swarm, 'functions');
    this.storeFolder = storeFolder;
    this.client = connect({ servers: swarm.servers, genesis: swarm.genesis, keyFile });
  }

  ensurePolicy(kind: string): Promise<void> {
    const creating = this.policies.get(kind) ?? this.createPolicy(kind).finally(() => this.policies.delete(kind));
    this.policies.set(kind, creating);
    return creating;
  }

  private async createPolicy(kind: string): Promise<void> {
    const message = await ensureLocalPolicy(this.swarm, (await this.client).tickets, kind);
    if (message !== undefined) notify(message);
  }
}

const connections = new Map<string, LocalConnection>();

async function withLocalSwarm<T>(path: string | undefined, use: (swarm: ApprovalSwarm) => Promise<T>): Promise<T> {
  const folder = resolve(path ?? defaultSwarmFolder());
  const swarm = readLocalSwarm(folder);
  // Since an earlier call began to wait, the swarm may have been replaced, or restarted on other ports.
  const name = JSON.stringify(swarm);
  const connection = connections.get(name) ?? new LocalConnection(swarm);
  connections.set(name, connection);
  connection.calls++;
  const selector = path === undefined ? '' : ` --swarm ${shellWord(folder)}`;
  try {
    return await use({
      tickets: (await connection.client).tickets,
      storeFolder: () => connection.storeFolder,
      ensurePolicy: (kind) => connection.ensurePolicy(kind),
      howToVote: (id) => voteInstruction(id, selector, connection.swarm.servers[0]),
    });
  } finally {
    if (--connection.calls === 0) {
      connections.delete(name);
      await (await connection.client).close();
    }
  }
}

/** Runs `use` with the user's client, or with a connection to a local swarm. */
export function withApprovalSwarm<T>(
  swarm: { readonly tickets: SwarmTickets } | string | undefined,
  use: (swarm: ApprovalSwarm) => Promise<T>,
): Promise<T> {
  if (typeof swarm !== 'object') return withLocalSwarm(swarm, use);
  return use({ tickets: swarm.tickets, storeFolder: userStoreFolder, howToVote: voteInstruction });
}
