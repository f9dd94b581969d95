import { createClientSigner, type KeyPair, nativeHash, signatureSuite } from '@concordat/crypto';
import { type Category, type Digest, millis, toBase64Url } from '@concordat/protocol';
import { encodeStateRequest, type StateRequest } from '@concordat/shared-state';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { FakeMember } from './fake-member';
import { httpAppOf } from './http-app-of';

const suite = signatureSuite('ed25519');

/** A client's envelope, as `submit_state` takes it. */
export function stateEnvelope(
  member: FakeMember,
  requests: readonly StateRequest[],
  { keys = suite.generate(), category = 'state' }: { keys?: KeyPair; category?: Category } = {},
): { readonly id: Digest; readonly body: { readonly envelope: string } } {
  const signer = createClientSigner({ suite, privateKey: keys.privateKey, hash: nativeHash, swarmId: member.swarmId });
  const common = { category, priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
  const { id, bytes } = signer.signEnvelope({
    firstNonce: 1n,
    requests: requests.map((request) => ({
      ...common,
      expiresAt: millis(member.now() + 1000),
      value: encodeStateRequest(request),
    })),
  });
  return { id, body: { envelope: toBase64Url(bytes) } };
}

/** What a member answered. */
export interface StateAnswer {
  readonly status: number;
  readonly etag: unknown;
  readonly body: Record<string, unknown>;
}

/** A fake member that is asked about its shared state over REST. */
export class StateCalls {
  private constructor(
    readonly member: FakeMember,
    private readonly app: NestFastifyApplication,
  ) {}

  static async open(): Promise<StateCalls> {
    const member = new FakeMember();
    return new StateCalls(member, await httpAppOf(member));
  }

  /** A GET, or with a payload a POST, of a path below `/api/v1/`. */
  async ask(path: string, payload?: object, headers: Record<string, string> = {}): Promise<StateAnswer> {
    const method = payload === undefined ? 'GET' : 'POST';
    const response = await this.app.inject({ method, url: `/api/v1/${path}`, headers, ...(payload && { payload }) });
    return { status: response.statusCode, etag: response.headers.etag, body: response.json() };
  }

  /** Asks, and resolves once the member has begun to wait for its state. */
  async waiting(path: string, payload?: object): Promise<{ readonly answer: Promise<StateAnswer> }> {
    const { shared } = this.member;
    const until = shared.until.bind(shared);
    const hasBegun = new Promise<void>((begun) => {
      shared.until = (...given) => {
        shared.until = until;
        begun();
        return until(...given);
      };
    });
    const answer = this.ask(path, payload);
    await hasBegun;
    return { answer };
  }

  /** A GET, during which time passes until the member has answered. */
  askWhileTimePasses(path: string): Promise<StateAnswer> {
    const timer = setInterval(() => this.pass(100), 5);
    return this.ask(path).finally(() => clearInterval(timer));
  }

  /** Lets time pass. */
  pass(ms: number): void {
    this.member.elapsedMs += ms;
    this.member.shared.look();
  }

  close(): Promise<void> {
    this.member.shared.stop();
    return this.app.close();
  }
}

/** What an answer with that error matches. */
export const refused = (status: number, code: string, details: object = {}): object => ({
  status,
  body: { error: { code, ...details } },
});
