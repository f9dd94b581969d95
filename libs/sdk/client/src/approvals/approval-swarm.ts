import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { genesisFromJson, normalizeText, originId, shellWord } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import type { CommandOf } from '../actions/action-call';
import { memberUrls } from '../contexts/context-format';
import { contextOptions } from '../contexts/context-options';
import { localContext, type NamedContext, readContext, resolveContext } from '../contexts/resolve-context';
import { selectContext } from '../contexts/select-context';
import { connect, type ConnectOptions } from '../swarm/connect';
import { SwarmError } from '../swarm/errors';
import type { SwarmClient } from '../swarm/swarm-client';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { ticketLink } from '../tickets/ticket-id';
import type { RequireApprovalOptions } from './approval-options';
import { MOVE_STATE, userStateFolder } from './default-files';
import { ensureLocalPolicy, localIdentity } from './local-setup';
import { type LinkSource, linksText, voteLinks } from './vote-links';

/** The swarm as one call of a protected function uses it. */
export interface ApprovalSwarm {
  readonly tickets: SwarmTickets;
  /** The directory of the default ticket store. */
  readonly storeFolder: () => string;
  /** Creates the policy of a kind if the swarm allows that. Absent unless the swarm is local. */
  readonly ensurePolicy?: (kind: string) => Promise<void>;
  /** Aborts if the swarm is replaced or moves to other addresses, after which a call would wait for ever. */
  readonly gone?: AbortSignal;
  /** Returns the instruction that tells the user how to approve a ticket. */
  readonly howToVote: (ticket: Ticket) => Promise<string>;
  readonly command: CommandOf;
}

/** Prints a message on standard error, because standard output belongs to the program. */
export const notify = (message: string): void => void process.stderr.write(`concordat: ${message}\n`);

async function voteInstruction(swarm: LinkSource, ticket: Ticket, selector = '', member = ''): Promise<string> {
  const page = normalizeText(process.env['CONCORDAT_PAGE_URL'] ?? '') || member;
  const links = linksText(await voteLinks(swarm, ticket, page === '' ? undefined : ticketLink(page, ticket.id)));
  return `run \`concordat ticket vote ${ticket.id} approve${selector}\`${links === undefined ? '' : `, or open ${links}`}`;
}

/** Operators of a swarm that is not local use their own context. The key file of the user's own client is unknown. */
const commandOf =
  (connection?: SharedConnection): CommandOf =>
  (words, signer) => {
    const line = (...options: string[]): string =>
      ['concordat', ...words, ...options].map((word) => shellWord(word)).join(' ');
    const folder = connection?.context.localFolder;
    const local = folder === undefined ? undefined : ['--swarm', folder];
    if (signer === 'operator') return line('--as-operator', ...(local ?? []));
    return connection && line('--key', connection.keyFile, ...(local ?? ['--context', connection.context.file]));
  };

const userStoreFolder = (): string => join(userStateFolder(), 'tickets');

/** A function never signs with the user's default key, because that key approves its tickets. */
function identityOf({ localFolder, key }: NamedContext, genesis: unknown): { keyFile: string; storeFolder?: string } {
  if (localFolder !== undefined) return localIdentity({ folder: localFolder, genesis }, 'functions');
  if (key !== undefined) return { keyFile: key };
  const folder = join(userStateFolder(), originId(nativeHash, genesisFromJson(genesis)).slice(0, 16));
  const remedy = `name a key in the context, or ${MOVE_STATE}`;
  return { keyFile: localIdentity({ folder, genesis }, 'functions', remedy).keyFile };
}

const CHECK_MS = 5_000;

function isGone(context: NamedContext): boolean {
  try {
    const { localFolder, file, swarmId } = context;
    const now = localFolder === undefined ? readContext(file, process.env) : localContext(localFolder);
    const urls = memberUrls(context);
    return now.swarmId !== swarmId || (urls.length > 0 && !memberUrls(now).some((url) => urls.includes(url)));
  } catch (thrown) {
    // A local swarm is stopped, and may be started again.
    if (thrown instanceof SwarmError) return false;
    throw thrown;
  }
}

/** The connection that concurrent calls share. The last call closes it, so that the process can exit. */
class SharedConnection {
  calls = 0;
  readonly client: Promise<SwarmClient>;
  readonly keyFile: string;
  readonly storeFolder: string | undefined;
  readonly gone = new AbortController();
  private readonly timer: NodeJS.Timeout;
  private readonly policies = new Map<string, Promise<void>>();

  constructor(
    readonly context: NamedContext,
    private readonly options: ConnectOptions,
  ) {
    const { keyFile, storeFolder } = identityOf(context, options.genesis);
    this.keyFile = keyFile;
    this.storeFolder = storeFolder;
    this.client = connect({ ...options, keyFile });
    const message = `the swarm in ${context.file} was replaced or has moved to other ports during this call: a new call will use it`;
    this.timer = setInterval(() => {
      if (isGone(context)) this.gone.abort(new SwarmError(message));
    }, CHECK_MS);
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await (await this.client).close();
  }

  ensurePolicy(folder: string, kind: string): Promise<void> {
    const creating =
      this.policies.get(kind) ?? this.createPolicy(folder, kind).finally(() => this.policies.delete(kind));
    this.policies.set(kind, creating);
    return creating;
  }

  private async createPolicy(folder: string, kind: string): Promise<void> {
    const swarm = { folder, genesis: this.options.genesis, servers: this.context.servers };
    const message = await ensureLocalPolicy(swarm, (await this.client).tickets, kind);
    if (message !== undefined) notify(message);
  }
}

const connections = new Map<string, SharedConnection>();

async function withContext<T>(
  context: NamedContext,
  isNamed: boolean,
  use: (swarm: ApprovalSwarm) => Promise<T>,
): Promise<T> {
  const options = contextOptions(context);
  // Since an earlier call began to wait, the swarm may have been replaced, or restarted on other ports.
  const name = JSON.stringify([context.file, options]);
  const connection = connections.getOrInsertComputed(name, () => new SharedConnection(context, options));
  connection.calls++;
  const { localFolder: folder, servers } = context;
  const selector = folder !== undefined && isNamed ? ` --swarm ${shellWord(folder)}` : '';
  try {
    const client = await connection.client;
    return await use({
      tickets: client.tickets,
      storeFolder: () => connection.storeFolder ?? userStoreFolder(),
      gone: connection.gone.signal,
      ...(folder !== undefined && { ensurePolicy: (kind: string) => connection.ensurePolicy(folder, kind) }),
      howToVote: (ticket) => voteInstruction(client, ticket, selector, folder && servers[0]),
      command: commandOf(connection),
    });
  } finally {
    if (--connection.calls === 0) {
      connections.delete(name);
      await connection.close();
    }
  }
}

/** Runs `use` with the user's client, or with a connection to the selected swarm. */
export async function withApprovalSwarm<T>(
  { swarm, context }: Pick<RequireApprovalOptions<[]>, 'swarm' | 'context'>,
  use: (swarm: ApprovalSwarm) => Promise<T>,
): Promise<T> {
  if (typeof swarm === 'string') return withContext(localContext(swarm), true, use);
  if (swarm === undefined)
    return withContext(resolveContext(context, process.env), selectContext(context, process.env) !== undefined, use);
  return use({
    tickets: swarm.tickets,
    storeFolder: userStoreFolder,
    howToVote: (ticket) => voteInstruction(swarm, ticket),
    command: commandOf(),
  });
}
