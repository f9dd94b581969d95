import type { ConnectOptions } from '@concordat/client';
import {
  type AccessProver,
  contextAccess,
  listsAddress,
  memberUrls,
  type NamedContext,
} from '@concordat/client/internal';
import { CliError, commandLine, EXIT, resolving, usageError } from '@concordat/tooling';
import { type Service } from '../discovery/parts';
import { type Choice, type Credentials, OPTION_OF, Target } from '../discovery/target';
import { type RankedMember, RANKING_TIMEOUT_MS, rankMembers } from './member-ranking';

/** The swarm of a context. It never falls back to a default address or to a local swarm. */
export class ContextTarget extends Target {
  private ranked: readonly RankedMember[] | undefined;
  private prover: AccessProver | undefined;

  /** `member` is the one member that the user asked for, if any. */
  constructor(
    override readonly context: NamedContext,
    choice: Pick<Choice, 'isNamed' | 'isCurrentContext' | 'again'>,
    private readonly createProver: () => AccessProver,
    private readonly member?: string,
  ) {
    super(choice);
  }

  override setting(name: string): string | undefined {
    const { key, pinEpoch, nkey, natsCa, natsCert, natsKey } = this.context;
    return {
      CONCORDAT_KEY_FILE: key,
      CONCORDAT_PIN_EPOCH: pinEpoch,
      NATS_NKEY_FILE: nkey,
      NATS_TLS_CA_FILE: natsCa,
      NATS_TLS_CERT_FILE: natsCert,
      NATS_TLS_KEY_FILE: natsKey,
    }[name];
  }

  override credentialsFor(url: string, given: string | undefined): Credentials {
    if (!listsAddress(this.context, url)) return { token: given };
    const { members = [], token, ca } = this.accessTo([url], given);
    const [member] = members;
    if (member === undefined) return { token, ca };
    const proof = (): string => (this.prover ??= this.createProver()).proofFor(member.nodeId);
    if (!this.context.servers.includes(url)) return { proof, ca: member.ca };
    return { ...(token === undefined ? { proof } : { token }), ca: ca ?? member.ca };
  }

  override accessTo(urls: readonly string[], token: string | undefined): ConnectOptions {
    const { context } = this;
    const servers = urls.filter((url) => context.servers.includes(url));
    const members = urls.flatMap((url) => context.members?.find((member) => member.url === url) ?? []);
    return resolving(() => contextAccess({ ...context, servers, members }, token));
  }

  override async chooseMember(token: string | undefined): Promise<void> {
    const urls = this.urlsOf('member');
    this.ranked = await rankMembers(urls, this.context.swarmId, (url) => this.credentialsFor(url, token));
  }

  override address(service: Service): string {
    const { name, nkey, tokenFile } = this.context;
    if (service === 'member') this.checkBestMember();
    const [url] = this.urlsOf(service);
    if (url !== undefined) return url;
    const option = service === 'memory-logger' ? '--memory-logger' : OPTION_OF[service];
    const add = commandLine('context', 'add', 'NAME', '--from', name, option, 'URL');
    const [credential, file] = service === 'broker' ? ['nkey', nkey] : ['token', tokenFile];
    const advice =
      service === 'member' || service === 'orchestrator' || file !== undefined
        ? ''
        : ` It also has no ${credential}, which a party's ${service} requires: use the party's own context, or one from \`concordat client grant NAME --with-${credential}\`.`;
    throw usageError(`the context ${name} has no ${service} address: create one that has it with \`${add}\`.${advice}`);
  }

  override urlsOf(service: Service): readonly string[] {
    const { orchestrator, memoryLogger, nats } = this.context;
    if (service !== 'member')
      return [{ orchestrator, 'memory-logger': memoryLogger, broker: nats }[service] ?? []].flat();
    const usable = this.ranked?.filter(({ result }) => result !== 'foreign').map(({ url }) => url);
    return usable ?? (this.member === undefined ? memberUrls(this.context) : [this.member]);
  }

  /** Some requests are not signed for one swarm, so the member of another swarm would execute them. */
  private checkBestMember(): void {
    const { name } = this.context;
    const [best] = this.ranked ?? [];
    if (best?.result === 'foreign')
      throw new CliError(
        EXIT.usage,
        'OTHER_SWARM',
        `${best.url} is a member of another swarm than that of the context ${name}: correct the context's addresses or its genesis. After a restore, \`concordat client refresh\` does that for a client.`,
      );
    if (best?.result === 'silent')
      throw new CliError(
        EXIT.unreachable,
        'TIMEOUT',
        `${this.urlsOf('member').join(', ')} did not respond within ${RANKING_TIMEOUT_MS / 1000} s.`,
      );
  }
}
