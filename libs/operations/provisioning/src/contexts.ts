import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { CONTEXT_FILE, contextText, OPERATOR_KEY } from '@concordat/tooling';
import { type Files } from './files';

interface Names {
  readonly members: readonly string[];
  readonly clients: readonly string[];
  /** Host names of the broker's servers. */
  readonly servers: readonly string[];
}

export const memberUrlOf = (name: string): string => `https://${name}:8002`;

/**
 * Writes a context for the operator and for each client. Each address is the name in the process's TLS certificate,
 * with the default port.
 */
export function writeContexts(files: Files, out: string, genesis: Genesis, { members, clients, servers }: Names): void {
  for (const identity of ['operator', ...clients]) {
    const own = (name: string): string => join(out, identity, name);
    const text = contextText(own(CONTEXT_FILE), {
      swarmId: swarmId(nativeHash, genesis),
      genesis: own('genesis.json'),
      servers: [...members].sort().map(memberUrlOf),
      orchestrator: 'https://orchestrator:8100',
      memoryLogger: 'https://memory-logger:8103',
      ca: own('ca.pem'),
      operatorKey: identity === 'operator' ? own(OPERATOR_KEY) : undefined,
      nats: servers.map((host) => `tls://${host.includes(':') ? `[${host}]` : host}:4222`).join(),
      nkey: own('nats.nk'),
      natsCa: own('ca.pem'),
    });
    files.keep(own(CONTEXT_FILE), text);
  }
}
