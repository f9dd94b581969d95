import { askMembers, parseResponse, SwarmClient, SwarmError } from '@concordat/client/bundle';
import { type LinkRuntime, type SwarmLink, unlessAborted } from '@concordat/client/internal';
import type { ApiEndpoint } from '@concordat/api';
import type { SwarmIdentity } from '@concordat/consensus-node/parts';
import { createClientSigner, type KeyPair, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { clientId, toBase64Url } from '@concordat/protocol';
import type { EventTurns } from './event-turns';
import type { MemberApi } from './member-api';
import { memoryStore } from './memory-store';
import type { SwarmClock } from './swarm-clock';

/** The dependencies of TestClients. */
export interface TestClientParts {
  readonly identity: SwarmIdentity;
  readonly api: MemberApi;
  readonly clock: SwarmClock;
  readonly turns: EventTurns;
}

/** Creates production clients whose link calls the member directly, and keeps track of the open ones. */
export class TestClients {
  readonly store = memoryStore();
  private readonly open = new Map<SwarmLink, SwarmClient>();
  private readonly renewals = new Set<() => Promise<unknown>>();
  private readonly stopping = new AbortController();
  private stalling: Promise<void> | undefined;

  constructor(private readonly parts: TestClientParts) {}

  /** Returns a client with the same trust as that of `connect`, but without an epoch cache. */
  create({ publicKey, privateKey }: KeyPair, isAdmitted = false): SwarmClient {
    const { genesis, swarmId } = this.parts.identity;
    const { signatureScheme } = genesis.table;
    const suite = signatureSuite(signatureScheme);
    const signerOf = (key = suite.generate().privateKey): ReturnType<typeof createClientSigner> =>
      createClientSigner({ suite, privateKey: key, hash: nativeHash, swarmId });
    const link = this.linkOf(clientId(nativeHash, publicKey), isAdmitted);
    const keys = { signer: signerOf(privateKey), createSession: () => signerOf(), isKeyShared: isAdmitted };
    const client = new SwarmClient({
      link,
      trust: { genesis, primitives: verifierPrimitives(signatureScheme), ...keys },
    });
    this.open.set(link, client);
    return client;
  }

  /** Runs `work` when no request is on its way. Responses are delayed until then, so that no client sends another. */
  betweenRequests(work: () => void): Promise<void> {
    this.stalling = this.parts.turns.settle().then(work);
    return this.stalling;
  }

  /** Makes every client renew its leases. A client thereby learns which of them have ended. */
  async renewLeases(): Promise<void> {
    await Promise.all([...this.renewals].map((renew) => renew()));
  }

  /** Closes all clients. A function that ignores its signal would otherwise outlast the timeout of the test's hook. */
  async close(): Promise<void> {
    await Promise.all([
      ...[...this.open.values()].map((client) => client.close()),
      this.parts.turns.settle().then(() => this.stopping.abort()),
    ]);
  }

  private linkOf(keyId: string, isAdmitted: boolean): SwarmLink {
    const { identity, api, clock, turns } = this.parts;
    const runtime: LinkRuntime = {
      now: clock.now,
      afterTurn: turns.next,
      onRenewalDue: (renew) => void this.renewals.add(renew),
      stopping: this.stopping.signal,
      store: this.store,
    };
    const link: SwarmLink = {
      runtime,
      provenClient: isAdmitted ? keyId : undefined,
      ask: async (endpoint, question, { signal }) => {
        signal?.throwIfAborted();
        if (!this.open.has(link)) throw new SwarmError('the client is closed');
        const request = async (_: string, payload: Uint8Array): ReturnType<MemberApi['respond']> => {
          await new Promise<void>((resolve) => turns.next(resolve));
          const reply = await api.respond(endpoint, payload, keyId);
          await this.stalling;
          return reply;
        };
        // The client's own code encodes and decodes, so that results and errors have the client's classes.
        const ask = askMembers({ request }, identity.genesis.swarm, parseResponse);
        const { envelope } = question;
        const fields = envelope instanceof Uint8Array ? { ...question, envelope: toBase64Url(envelope) } : question;
        return clock.during(unlessAborted(ask(endpoint as ApiEndpoint, fields), signal));
      },
      open: () => {
        throw new TypeError('the test swarm does not support live events: use `watch`, or test with `concordat up`');
      },
      close: () => {
        this.open.delete(link);
        return Promise.resolve();
      },
    };
    return link;
  }
}
