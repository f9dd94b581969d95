import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { normalizeText, shellWord } from '@concordat/protocol';
import type { CommandOf } from '../actions/action-call';
import { connect } from '../swarm/connect';
import { SwarmError } from '../swarm/errors';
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
  /** Aborts if a local swarm is replaced or moves to other ports, after which a call would wait for ever. */
  readonly gone?: AbortSignal;
  /** Returns the instruction that tells the user how to approve a ticket. */
  readonly howToVote: (id: number) => string;
  readonly command: CommandOf;
}

/** Prints a message on standard error, because standard output belongs to the program. */
export const notify = (message: string): void => void process.stderr.write(`concordat: ${message}\n`);

function voteInstruction(id: number, selector = '', member = ''): string {
  const page = normalizeText(process.env['CONCORDAT_PAGE_URL'] ?? '') || member;
  return `run \`concordat ticket vote ${id} approve${selector}\`${page && `, or open ${ticketLink(page, id)}`}`;
}

/** Without a local swarm, the command selects the user's current context, and the client's key file is unknown. */
const commandOf =
  (local?: LocalConnection): CommandOf =>
  (words, signer) => {
    const signature = signer === 'operator' ? ['--as-operator'] : local && ['--key', local.keyFile];
    const selector = local === undefined ? [] : ['--swarm', local.swarm.folder];
    return signature && ['concordat', ...words, ...signature, ...selector].map((word) => shellWord(word)).join(' ');
  };

function userStoreFolder(): string {
  const named = process.env['XDG_STATE_HOME'] ?? '';
  return join(isAbsolute(named) ? named : join(homedir(), '.local', 'state'), 'concordat', 'tickets');
}

const CHECK_MS = 5_000;

function isGone({ folder, genesis, servers }: LocalSwarm): boolean {
  try {
    const now = readLocalSwarm(folder);
    return !isDeepStrictEqual(now.genesis, genesis) || !now.servers.some((url) => servers.includes(url));
  } catch (thrown) {
    // The swarm is stopped, and may be started again.
    if (thrown instanceof SwarmError) return false;
    throw thrown;
  }
}

/** The connection that concurrent calls share. The last call closes it, so that the process can exit. */
class LocalConnection {
  calls = 0;
  readonly client: Promise<SwarmClient>;
  readonly keyFile: string;
  readonly storeFolder: string;
  readonly gone = new AbortController();
  private readonly timer: NodeJS.Timeout;
  private readonly policies = new Map<string, Promise<void>>();

  constructor(readonly swarm: LocalSwarm) {
    const { keyFile, storeFolder } = localIdentity(swarm, 'functions');
    this.keyFile = keyFile;
    this.storeFolder = storeFolder;
    this.client = connect({ servers: swarm.servers, genesis: swarm.genesis, keyFile });
    const message = `the swarm in ${swarm.folder} was replaced or has moved to other ports during this call: a new call will use it`;
    this.timer = setInterval(() => {
      if (isGone(swarm)) this.gone.abort(new SwarmError(message));
    }, CHECK_MS);
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await (await this.client).close();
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
      gone: connection.gone.signal,
      ensurePolicy: (kind) => connection.ensurePolicy(kind),
      howToVote: (id) => voteInstruction(id, selector, connection.swarm.servers[0]),
      command: commandOf(connection),
    });
  } finally {
    if (--connection.calls === 0) {
      connections.delete(name);
      await connection.close();
    }
  }
}

/** Runs `use` with the user's client, or with a connection to a local swarm. */
export function withApprovalSwarm<T>(
  swarm: { readonly tickets: SwarmTickets } | string | undefined,
  use: (swarm: ApprovalSwarm) => Promise<T>,
): Promise<T> {
  if (typeof swarm !== 'object') return withLocalSwarm(swarm, use);
  return use({
    tickets: swarm.tickets,
    storeFolder: userStoreFolder,
    howToVote: voteInstruction,
    command: commandOf(),
  });
}
