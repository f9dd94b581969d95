import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type KeyPair, nativeHash, signatureSuite } from '@concordat/crypto';
import { decodeEnvelope, fromBase64Url, type Genesis, swarmId, toBase64Url, wireLimits } from '@concordat/protocol';
import { attestedBytes, readStateRequest, type StateRequest } from '@concordat/shared-state';

type Json = Record<string, unknown>;

/** The revision and fence in every forged result. */
export const FORGED_REVISION = 666_666;

/** Returns the forged result for a request, or undefined if the real result is to be passed on. */
function forgedResult(request: StateRequest): Json | undefined {
  const revision = FORGED_REVISION;
  switch (request.op) {
    case 'get':
      return { revision, entry: { key: request.key, value: 'forged', revision, created: 1, version: 1, lease: null } };
    case 'acquire':
      return { revision, fence: revision, ahead: null };
    case 'lock':
      return { revision, lease: revision - 1, fence: revision, ahead: null };
    case 'start':
      return { revision, ticket: { id: request.ticket, state: 'started', fence: revision, revision } };
    default:
      return undefined;
  }
}

/**
 * A proxy that makes a member look like release 0.2.0, which lacks `confirm_epoch` and `read_state`. If it is given
 * members' signing keys (`keys`), the proxy is also Byzantine: it hides all epoch changes, and signs forged results
 * for epoch 0.
 */
export class OldMemberProxy {
  /** The number of responses with a forged result. */
  forged = 0;
  private readonly server: Server;

  private constructor(
    private readonly member: string,
    private readonly genesis: Genesis,
    private readonly keys: Readonly<Record<string, KeyPair>> | undefined,
  ) {
    this.server = createServer((request, response) => {
      this.answer(request).then(
        ([status, body]) =>
          response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
        () => response.destroy(),
      );
    });
  }

  /** Starts a proxy for `member`. `keys` maps node ids to their key pairs in the genesis. */
  static async before(member: string, genesis: Genesis, keys?: Record<string, KeyPair>): Promise<OldMemberProxy> {
    const proxy = new OldMemberProxy(member, genesis, keys);
    await once(proxy.server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${String((this.server.address() as AddressInfo).port)}`;
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  private async answer(request: IncomingMessage): Promise<[number, unknown]> {
    const path = request.url ?? '';
    if (/^\/api\/v1\/(cluster\/epochs|state\/read)\//.test(path))
      return [404, { error: { code: 'NOT_FOUND', message: 'no route' } }];
    const body = await text(request);
    const posted = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    const response = await fetch(`${this.member}${path}`, request.method === 'POST' ? posted : {});
    const honest = (await response.json()) as Json;
    if (this.keys === undefined || !response.ok) return [response.status, honest];
    if (path.startsWith('/api/v1/cluster/epochs')) return [200, { ...honest, changes: [] }];
    if (!/^\/api\/v1\/state\/(submit|read)/.test(path)) return [200, honest];
    return [200, this.forge(String((JSON.parse(body) as Json)['envelope']), honest['results'] as unknown[])];
  }

  private forge(encoded: string, trueResults: readonly unknown[]): Json {
    const { genesis, keys = {} } = this;
    const envelope = decodeEnvelope(nativeHash, fromBase64Url(encoded), wireLimits(genesis.table));
    const invented = envelope.requests.map(({ value }) => forgedResult(readStateRequest(value) as StateRequest));
    if (invented.some((result) => result !== undefined)) this.forged++;
    const results = invented.map((result, index) => result ?? trueResults[index]);
    const bytes = attestedBytes(nativeHash, swarmId(nativeHash, genesis), { envelope: envelope.id }, results);
    const suite = signatureSuite(genesis.table.signatureScheme);
    const attestations = Object.entries(keys).map(([node, { privateKey }]) => ({
      node_id: node,
      signature: toBase64Url(suite.sign(privateKey, bytes)),
    }));
    return { results, epoch: 0, attestations };
  }
}
