import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { CONTEXT_FILE, contextText, OPERATOR_KEY, readContextFile } from '@concordat/tooling';
import { type Files } from './files';

interface Names {
  readonly members: readonly string[];
  readonly clients: readonly string[];
  /** Host names of the broker's servers. */
  readonly servers: readonly string[];
  readonly scheme: 'http' | 'https';
}

const memberUrlOf = (name: string, scheme: Names['scheme']): string => `${scheme}://${name}:8002`;

/** Returns the default address of each member of a provisioned swarm, with the scheme of the operator's context. */
export function memberUrlsIn(out: string, members: readonly string[]): Record<string, string> {
  const file = join(out, 'operator', CONTEXT_FILE);
  const isPlain = existsSync(file) && readContextFile(file).servers.some((url) => url.startsWith('http:'));
  return Object.fromEntries(members.map((name) => [name, memberUrlOf(name, isPlain ? 'http' : 'https')]));
}

/**
 * Writes a context for the operator and for each client. Each address is the name in the process's TLS certificate,
 * with the default port.
 */
export function writeContexts(
  files: Files,
  out: string,
  genesis: Genesis,
  { members, clients, servers, scheme }: Names,
): void {
  for (const identity of ['operator', ...clients]) {
    const own = (name: string): string => join(out, identity, name);
    const text = contextText(own(CONTEXT_FILE), {
      swarmId: swarmId(nativeHash, genesis),
      genesis: own('genesis.json'),
      servers: [...members].sort().map((name) => memberUrlOf(name, scheme)),
      orchestrator: `${scheme}://orchestrator:8100`,
      memoryLogger: `${scheme}://memory-logger:8103`,
      ca: own('ca.pem'),
      operatorKey: identity === 'operator' ? own(OPERATOR_KEY) : undefined,
      nats: servers.map((host) => `tls://${host.includes(':') ? `[${host}]` : host}:4222`).join(),
      nkey: own('nats.nk'),
      natsCa: own('ca.pem'),
    });
    files.keep(own(CONTEXT_FILE), text);
  }
}
