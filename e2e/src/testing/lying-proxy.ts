import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

type Json = Record<string, unknown>;

/** A proxy that acts as a Byzantine member: it forwards requests to a real member and alters the responses. */
export class LyingProxy {
  /** The function that alters the response for a path. It can delay the response by returning a promise. */
  lie: (answer: Json, path: string) => unknown = (answer) => answer;
  /** The number of responses sent. */
  answered = 0;
  private readonly server: Server;

  private constructor(member: string) {
    this.server = createServer((request, response) => {
      const path = request.url ?? '';
      const answer = async (): Promise<void> => {
        const posted = { method: 'POST', headers: { 'content-type': 'application/json' }, body: await text(request) };
        const honest = await fetch(`${member}${path}`, request.method === 'POST' ? posted : {});
        const reported = JSON.stringify(await this.lie((await honest.json()) as Json, path));
        this.answered++;
        response.writeHead(honest.status, { 'content-type': 'application/json' }).end(reported);
      };
      answer().catch(() => response.destroy());
    });
  }

  static async before(member: string): Promise<LyingProxy> {
    const proxy = new LyingProxy(member);
    await once(proxy.server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${String((this.server.address() as AddressInfo).port)}`;
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }
}
