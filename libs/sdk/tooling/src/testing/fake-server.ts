import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { wholeAnswer } from './whole-answer';

/** A fake response: a status, and a body with the relevant fields or raw text. */
export interface FakeAnswer {
  readonly status?: number;
  readonly body: unknown;
}

/** A request that the fake server received. */
export interface FakeRequest {
  readonly method: string;
  readonly url: string;
  /** The Concordat-Signature header, if it was sent. */
  readonly signature?: string;
  readonly body: unknown;
}

/** Request handlers, keyed by `METHOD path` without the query. */
export type Routes = Readonly<Record<string, (request: FakeRequest) => FakeAnswer>>;

/** An HTTP server that imitates a member, with correct or deliberately wrong responses. */
export class FakeServer {
  readonly requests: FakeRequest[] = [];
  /** The Authorization header of each request. */
  readonly authorizations: (string | undefined)[] = [];

  private constructor(private readonly server: Server) {}

  /** Listens on `port`, by default on a free one. */
  static async listen(routes: Routes, port = 0): Promise<FakeServer> {
    const server = createServer((incoming, outgoing) => {
      let text = '';
      incoming.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      incoming.on('end', () => {
        const { method = '', url = '' } = incoming;
        const signature = incoming.headers['concordat-signature'];
        const parsed = text === '' ? undefined : (JSON.parse(text) as unknown);
        const request = { method, url, body: parsed, ...(typeof signature === 'string' ? { signature } : {}) };
        fake.requests.push(request);
        fake.authorizations.push(incoming.headers.authorization);
        const call = `${method} ${url.split('?')[0] ?? ''}`;
        const route = routes[call];
        const { status = 200, body } = route?.(request) ?? {
          status: 404,
          body: { error: { code: 'NOT_FOUND', message: 'no such route' } },
        };
        outgoing.writeHead(status, { 'content-type': 'application/json', connection: 'close' });
        outgoing.end(typeof body === 'string' ? body : JSON.stringify(wholeAnswer(call, body)));
      });
    });
    const fake = new FakeServer(server);
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    return fake;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async close(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
