import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { connect, RefusedRequest, StateError, type SwarmClient, SwarmError } from '@concordat/client';
import { isListening } from '@concordat/local-swarm';
import { type Genesis, genesisToJson } from '@concordat/protocol';
import { type AdmittedClient, type ClientOutcomes } from '@concordat/shared-state';
import { CliError, EXIT, HttpApi, readMemberKey } from '@concordat/tooling';
import { type MemberAddress } from './member-addresses';

type Clients = Pick<SwarmClient['clients'], 'admit' | 'revoke' | 'free' | 'get' | 'quotas' | 'memberKeys'>;
type ClientsCall<T> = (clients: Clients, limits: { readonly timeoutMs: number }) => Promise<T>;
type SwarmCall<T> = (swarm: SwarmClient, limits: { readonly timeoutMs: number }) => Promise<T>;

/** How the commands for clients reach the replicated state. */
export interface SwarmAccess {
  /** Makes a call that is signed with the member's key, and verifies its result. */
  call<T>(use: ClientsCall<T>): Promise<T>;
  /** Like `call`, with the whole client. */
  withClient<T>(use: SwarmCall<T>): Promise<T>;
  /** Returns the party's clients as its own member knows them, which needs no quorum. Empty if it does not respond. */
  ownView(): Promise<readonly AdmittedClient[]>;
}

/** The addresses of a context, such as forwarded ports, at which an operator reaches a provisioned swarm. */
export interface ContextRoute {
  readonly servers: readonly string[];
  readonly ca?: string | undefined;
  readonly token?: string;
}

interface Options {
  readonly party: string;
  readonly genesis: Genesis;
  readonly members: readonly MemberAddress[];
  /** Replaces `members`. */
  readonly route?: ContextRoute | undefined;
  /** The directory with the member's key. */
  readonly memberDir: string;
  /** A token for the party's own member. */
  readonly token: string | undefined;
  readonly timeoutMs: number;
}

/** Returns true if the swarm did not accept the signing key as the party's member. */
export const isNoMember = (thrown: unknown): boolean =>
  thrown instanceof StateError && ['NOT_PERMITTED', 'NOT_ADMITTED'].includes(thrown.code);

/** Returns true if a call failed without a signed refusal, so that the same request can still succeed. */
export function isUndecided(thrown: unknown): boolean {
  if (thrown instanceof StateError) return thrown.code === 'UNKNOWN_OUTCOME';
  if (thrown instanceof CliError) return thrown.exitCode === EXIT.unreachable;
  return thrown instanceof SwarmError || thrown instanceof RefusedRequest;
}

/** Returns a member's keys, newest first. After a rotation or a replacement, the member table lists one of several. */
export function memberKeyFiles(memberDir: string): string[] {
  const names = existsSync(memberDir) ? readdirSync(memberDir) : [];
  const later = names.filter((name) => /^(next-key|key-\d+)\.json$/.test(name));
  later.sort((a, b) => b.localeCompare(a, 'en', { numeric: true }));
  return [...later, 'key.json'].map((name) => join(memberDir, name));
}

export const isAnyListening = async (urls: readonly string[]): Promise<boolean> =>
  (await Promise.all(urls.map(isListening))).includes(true);

/** Reaches the swarm at any member, so that a party can manage its clients while its own member is down. */
export class MemberKeyAccess implements SwarmAccess {
  private client: Promise<SwarmClient> | undefined;
  private readonly keyFiles: string[];
  private readonly own: MemberAddress | undefined;

  constructor(private readonly options: Options) {
    this.keyFiles = memberKeyFiles(options.memberDir);
    this.own = options.members.find(({ nodeId }) => nodeId === options.party);
  }

  call<T>(use: ClientsCall<T>): Promise<T> {
    return this.withClient(({ clients }, limits) => use(clients, limits));
  }

  async withClient<T>(use: SwarmCall<T>): Promise<T> {
    const client = await (this.client ??= this.connect());
    try {
      return await use(client, { timeoutMs: this.options.timeoutMs });
    } catch (thrown) {
      const isRejected = isNoMember(thrown) || (thrown instanceof RefusedRequest && [401, 403].includes(thrown.status));
      if (!isRejected || this.keyFiles.length === 1) throw thrown;
      await this.close();
      this.client = undefined;
      this.keyFiles.shift();
      return this.withClient(use);
    }
  }

  async ownView(): Promise<readonly AdmittedClient[]> {
    if (this.own === undefined) return [];
    const { party, token, timeoutMs } = this.options;
    const api = new HttpApi(this.own.url, token, { ca: this.own.ca });
    const clients: AdmittedClient[] = [];
    try {
      for (let after: string | null | undefined; after !== null;) {
        const question = { party, ...(after === undefined ? {} : { after }) };
        const page = (await api.call('list_clients', question, { timeoutMs })) as ClientOutcomes['list_clients'];
        clients.push(...page.clients);
        after = page.next;
      }
    } catch (thrown) {
      if (!(thrown instanceof CliError)) throw thrown;
    }
    return clients;
  }

  async close(): Promise<void> {
    await (await this.client?.catch(() => undefined))?.close();
  }

  private async connect(): Promise<SwarmClient> {
    const { genesis, members, route, token } = this.options;
    const [keyFile = ''] = this.keyFiles;
    const urls = route?.servers ?? members.map(({ url }) => url);
    if (!(await isAnyListening(urls))) {
      const reason = urls.length === 0 ? 'the swarm is not running' : `no member responds at ${urls.join(', ')}`;
      throw new CliError(EXIT.unreachable, 'UNREACHABLE', `${reason}.`);
    }
    return connect({
      genesis: genesisToJson(genesis),
      privateKey: readMemberKey(keyFile).privateKey,
      ...(route ?? { members }),
      ...(this.own === undefined || token === undefined ? {} : { servers: this.own.url, ca: this.own.ca, token }),
    });
  }
}
