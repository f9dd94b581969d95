import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { CONTEXT_FILE, contextText, OPERATOR_KEY, readContextFile } from '@concordat/tooling';
import { TOKEN_FILE } from './api-tokens';
import { type Files } from './files';
import { ServiceNames } from './kubernetes/service-names';

interface ContextOptions {
  readonly members: readonly string[];
  readonly clients: readonly string[];
  /** Host names of the broker's servers. */
  readonly natsServer: readonly string[];
  readonly nats?: string;
  readonly natsPublicCa?: boolean;
  readonly names: ServiceNames;
  readonly plainHttp?: boolean;
  readonly tokens?: boolean;
}

const MEMBER_PORT = 8002;

const urlOf = ({ names, plainHttp }: Pick<ContextOptions, 'names' | 'plainHttp'>, name: string, port: number): string =>
  `${plainHttp === true ? 'http' : 'https'}://${names.ofProcess(name)[0]}:${port}`;

/** Returns the default address of each member of a provisioned swarm, with the scheme of the operator's context. */
export function memberUrlsIn(out: string, members: readonly string[]): Record<string, string> {
  const file = join(out, 'operator', CONTEXT_FILE);
  const plainHttp = existsSync(file) && readContextFile(file).servers.some((url) => url.startsWith('http:'));
  const names = ServiceNames.of(out);
  return Object.fromEntries(members.map((name) => [name, urlOf({ names, plainHttp }, name, MEMBER_PORT)]));
}

/**
 * Writes a context for the operator and for each client. Each address is a name in the process's TLS certificate,
 * with the default port.
 */
export function writeContexts(files: Files, out: string, genesis: Genesis, options: ContextOptions): void {
  const { members, clients, names } = options;
  const servers = options.natsServer.map((server) => names.ofService(server)[0]);
  const needsNatsCa = options.natsPublicCa !== true && options.nats?.startsWith('nats:') !== true;
  for (const identity of ['operator', ...clients]) {
    const own = (name: string): string => join(out, identity, name);
    const text = contextText(own(CONTEXT_FILE), {
      swarmId: swarmId(nativeHash, genesis),
      genesis: own('genesis.json'),
      servers: [...members].sort().map((name) => urlOf(options, name, MEMBER_PORT)),
      orchestrator: urlOf(options, 'orchestrator', 8100),
      memoryLogger: urlOf(options, 'memory-logger', 8103),
      ca: own('ca.pem'),
      tokenFile: options.tokens === true ? own(TOKEN_FILE) : undefined,
      operatorKey: identity === 'operator' ? own(OPERATOR_KEY) : undefined,
      // A password in the URL is not that of each client.
      nats:
        options.nats?.replace(/\/\/[^,]*@/g, '//') ??
        servers.map((host) => `tls://${host.includes(':') ? `[${host}]` : host}:4222`).join(),
      nkey: own('nats.nk'),
      natsCa: needsNatsCa ? own('ca.pem') : undefined,
    });
    files.keep(own(CONTEXT_FILE), text);
  }
}
