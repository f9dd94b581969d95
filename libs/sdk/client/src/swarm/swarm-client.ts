import type { AnswerOf, CallArguments, CallName } from '@concordat/api';
import { toBase64Url } from '@concordat/protocol';
import type { SwarmApps } from '../apps/swarm-apps';
import type { AppModule, SwarmApp, UntypedModule } from '../apps/types';
import type { EpochPin } from '../epochs/epoch-pin';
import { checkObject, checkOptions, checkSurplus } from '../options/check-options';
import { noOrchestrator, type SwarmSecurityStatus } from '../protection/security-status';
import { callLimitsOf } from '../state/channel';
import type { SwarmState } from '../state/swarm-state';
import type { CallOptions } from '../state/types';
import { UnsignedChannel } from '../state/unsigned-channel';
import type { SwarmChanges } from '../changes/swarm-changes';
import type { SwarmClients } from '../clients/swarm-clients';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { retryOverloads } from './back-off';
import { SwarmBallots } from './ballots';
import { checkJson } from '../json/value-texts';
import type { EpochConfirmer } from './epoch-confirmer';
import { NotSentError, SwarmError, UnreachableError } from './errors';
import { followBatches, followEvents, untilAny } from './following';
import { call, type LinkOptions, type SwarmLink } from './links/link';
import type { LiveFrame } from './live-frames';
import { type Decision, Proposals, type ProposeOptions } from './proposals';
import { createSignedAccess } from './signed-access';
import { createStateFeatures, type StateFeatures } from './state-features';
import type { Proofs } from './proofs';
import type { Trust } from './trust';
import type { VerifiedLog } from './verified-log';
import type { WatchedBatch } from './watched-batch';
import { Closable } from './disposal';

type AnyFields = Readonly<Record<string, unknown>>;

/** The dependencies of a SwarmClient. `connect` creates them. */
export interface SwarmClientParts {
  readonly link: SwarmLink;
  /** The genesis and the signing key. Without them, members sign the client's proposals and nothing is verified. */
  readonly trust?: Trust;
  /**
   * If true, the client immediately asks the members to confirm that its epoch has not ended. Otherwise it asks only
   * when it first needs that confirmation.
   */
  readonly confirmsAtOnce?: boolean;
  /** Replaces the default timeout of 30 s. */
  readonly timeoutMs?: number | undefined;
}

const ANSWER_MS = 5_000;
/** The first member gets half of this time, and waits up to 4 s for the orchestrator. */
const SECURITY_STATUS_MS = 10_000;
const linkOptionsOf = ({ timeoutMs, signal, headers }: Partial<LinkOptions>): Partial<LinkOptions> => ({
  signal,
  ...(timeoutMs !== undefined && { timeoutMs }),
  ...(headers !== undefined && { headers }),
});

/**
 * A client of a swarm. Create one with `connect`, and share it within your process. `await using` closes it.
 *
 * Calls reject with a `RefusedRequest` for a member's error response, with a {@link SwarmError} for other failures, or
 * with the reason of an aborted signal.
 */
export class SwarmClient extends Closable {
  /** The replicated keys, leases and locks (docs/state.md). */
  readonly state: SwarmState;
  /** Single-use approvals for actions (docs/tickets.md). */
  readonly tickets: SwarmTickets;
  /** The changes that several operators must approve (docs/operating/operators.md). */
  readonly changes: SwarmChanges;
  /** The admitted clients and their quotas (docs/operating/clients.md). */
  readonly clients: SwarmClients;
  /** Deploys, lists and removes applications (docs/applications.md). */
  readonly apps: SwarmApps;
  private readonly features: StateFeatures;
  private readonly closed = new AbortController();
  private readonly proposals: Proposals;
  private readonly proofs: Proofs | undefined;
  private readonly log: VerifiedLog | undefined;
  private readonly confirmer: EpochConfirmer | undefined;
  private readonly ownBallots: SwarmBallots | undefined;

  constructor(private readonly parts: SwarmClientParts) {
    super();
    const { link, trust, timeoutMs } = parts;
    const { signal } = this.closed;
    const access = trust && createSignedAccess(link, trust, signal, timeoutMs);
    const features = createStateFeatures(
      access?.stateParts ?? { channel: new UnsignedChannel(link, signal, timeoutMs), closed: signal },
    );
    this.state = features.state;
    this.tickets = features.tickets;
    this.changes = features.changes;
    this.clients = features.clients;
    this.apps = features.apps;
    this.features = features;
    this.proposals = new Proposals({ link, trust, access, timeoutMs });
    if (trust === undefined || access === undefined) return;
    const { proofs, confirmer } = access;
    this.proofs = proofs;
    this.log = access.log;
    this.ownBallots = new SwarmBallots(link, trust, proofs, features.closing);
    this.confirmer = confirmer;
    if (parts.confirmsAtOnce === true) confirmer.start();
  }

  /** This client's public key in base64url, which identifies it as a voter in ballots. Undefined without a genesis. */
  get publicKey(): string | undefined {
    const { trust } = this.parts;
    return trust && toBase64Url(trust.signer.publicKey);
  }

  /**
   * Ballots in which named voters choose among options. Throws a TypeError without a genesis, which is needed to verify
   * them.
   */
  get ballots(): SwarmBallots {
    if (this.ownBallots === undefined) throw new TypeError('ballots need the genesis of the swarm');
    return this.ownBallots;
  }

  /**
   * Returns the calls, queries and watch of an application (docs/applications.md). It sends no request. For typed
   * calls, pass the module's type: `swarm.app<typeof import('./board.mjs')>('board')`.
   *
   * @example
   * ```ts
   * const total = await swarm.app('counter').call('add', { by: 2 });
   * ```
   */
  app<Module extends AppModule = UntypedModule>(name: string, ...surplus: []): SwarmApp<Module> {
    checkSurplus('swarm.app', surplus);
    return this.features.app(name);
  }

  /**
   * Submits a JSON value, and resolves with its proposal id as soon as a member has accepted it. It does not wait for
   * the decision. A `JsonText`, even a nested one, is proposed exactly as written.
   *
   * @throws A `RefusedRequest` if members reject the proposal, or an `UnknownOutcomeError` if a member may have
   * accepted it.
   * @example
   * ```ts
   * const proposalId = await swarm.propose({ action: 'scale', replicas: 7 }, { priority: 'high' });
   * ```
   */
  async propose(value: unknown, options: ProposeOptions = {}, ...surplus: []): Promise<string> {
    checkOptions('swarm.propose', options, surplus);
    return this.proposals.propose(value, options);
  }

  /**
   * Submits a JSON value, waits until it is decided, and resolves with the decision.
   *
   * With a genesis, the client verifies the certificate. It also resends the same signed request after a lost response,
   * so the value is decided at most once.
   *
   * @throws A `RefusedRequest` if members reject the proposal, a {@link NotDecidedError} if it expires, or an
   * {@link UnprovenError} for an invalid certificate. After an error with the code `UNKNOWN_OUTCOME`, the value may
   * still have been decided.
   * @example
   * ```ts
   * const { sequence, value, certificate } = await swarm.decide({ action: 'scale', replicas: 7 });
   * ```
   */
  async decide(value: unknown, options: ProposeOptions = {}, ...surplus: []): Promise<Decision> {
    checkOptions('swarm.decide', options, surplus);
    return this.proposals.decide(value, options);
  }

  /**
   * Fetches a proposal's decision, and verifies it if the client has a genesis. Rejects with a {@link NotDecidedError}
   * if the proposal is not decided.
   */
  async decision(proposalId: string, options: Pick<ProposeOptions, 'signal'> = {}, ...surplus: []): Promise<Decision> {
    checkOptions('swarm.decision', options, surplus);
    return this.proposals.decision(proposalId, options.signal);
  }

  /**
   * Yields every executed batch after the cursor `after`, in order. By default it starts with the next batch. The watch
   * survives member failures, and ends when `signal` aborts or the client closes.
   *
   * With a genesis, f + 1 members have signed each batch with its outcomes (Spec §14.7).
   *
   * @throws A `RefusedRequest` with the code `FUTURE_CURSOR` if the swarm has not reached `after`, or
   * `DECISIONS_GONE` if too few members still store the next batch.
   * @example
   * ```ts
   * for await (const batch of swarm.watch())
   *   for (const { proposal_id, value } of batch.decisions) console.log(proposal_id, value);
   * ```
   */
  watch(
    options: { readonly after?: number; readonly signal?: AbortSignal } = {},
    ...surplus: []
  ): AsyncGenerator<WatchedBatch, void, void> {
    checkOptions('swarm.watch', options, surplus);
    const { after, signal } = options;
    return untilAny(
      [signal, this.features.closing],
      (ended) => this.log?.follow(after, ended) ?? followBatches(this.parts.link, after, ended),
    );
  }

  /**
   * Yields live events of the given types: `proposal`, `phase`, `vote`, `decided`, `view_change`, `member` or `threat`
   * (Spec §13.3). Requires HTTP addresses, and ends when `signal` aborts or the client closes.
   *
   * If a member fails, the client reconnects to another. `decided` events continue without a gap, and are verified like
   * the batches of `watch`. The other events are one member's report, and may be missed.
   */
  events(
    events: readonly string[],
    options: { readonly name?: string; readonly signal?: AbortSignal } = {},
    ...surplus: []
  ): AsyncGenerator<LiveFrame, void, void> {
    checkOptions('swarm.events', options, surplus);
    const { name = 'client', signal } = options;
    return untilAny([signal, this.features.closing], (ended) =>
      followEvents(this.parts.link, this.log, { name, events }, ended),
    );
  }

  /**
   * Calls any API operation by name (docs/api.md). The response comes from one member and is not verified. Proposed
   * values in it are `JsonText` objects. Rejects with a TypeError if the transport does not support the operation.
   */
  async call<N extends CallName>(name: N, ...rest: CallArguments<N, Partial<LinkOptions>>): Promise<AnswerOf<N>> {
    const [request, options, ...surplus] = rest;
    checkOptions<'swarm.call', Partial<LinkOptions>>('swarm.call', options, surplus);
    if (request !== undefined) checkObject('request', request);
    // A link encodes the bytes of an envelope itself.
    checkJson('request', { ...request, envelope: undefined });
    return retryOverloads(options?.timeoutMs ?? ANSWER_MS, options?.signal, (leftMs) => {
      const limits = leftMs === undefined ? options : { ...options, timeoutMs: leftMs };
      return call(this.parts.link, name, ...([request, limits] as typeof rest));
    });
  }

  /**
   * Resolves with the newest epoch that this client knows. You can pass the result as a verifier's `pin`.
   *
   * The call first waits for a confirmation from a quorum that is at most 30 s old. The confirmation states which epoch
   * was current at that time: either the returned epoch or an earlier one.
   *
   * Rejects with an UnreachableError if no quorum responds, and with a TypeError if the client has no genesis.
   */
  async confirmedEpoch(options: CallOptions = {}, ...surplus: []): Promise<EpochPin> {
    checkOptions('swarm.confirmedEpoch', options, surplus);
    if (this.confirmer === undefined || this.proofs === undefined)
      throw new TypeError('confirmedEpoch requires the genesis, from which epochs are verified');
    await this.confirmer.confirmed(callLimitsOf(options, this.parts));
    const { epoch, hash } = this.proofs.epochs.newest;
    return { epoch, tableHash: hash };
  }

  /** Fetches the status of the swarm, as reported by one member. */
  async status(
    options: Partial<LinkOptions> = {},
    ...surplus: []
  ): Promise<AnswerOf<'get_cluster_status'> & AnyFields> {
    checkOptions('swarm.status', options, surplus);
    return this.call('get_cluster_status', {}, linkOptionsOf(options));
  }

  /**
   * Fetches the swarm's security status from the orchestrator. The response is not verified.
   *
   * @throws A `RefusedRequest` with the code `NO_ORCHESTRATOR` if no orchestrator responds, or `FORBIDDEN` for a
   * restricted client.
   * @example
   * ```ts
   * const { security, consensus } = await swarm.getSwarmSecurityStatus();
   * ```
   */
  async getSwarmSecurityStatus(
    options: Pick<ProposeOptions, 'signal'> = {},
    ...surplus: []
  ): Promise<SwarmSecurityStatus> {
    checkOptions('swarm.getSwarmSecurityStatus', options, surplus);
    const { signal } = options;
    try {
      return await this.call('get_security_status', {}, { signal, timeoutMs: SECURITY_STATUS_MS });
    } catch (thrown) {
      // Over HTTP, a member forwards the request and reports this error itself.
      const isUnanswered = thrown instanceof UnreachableError && !(thrown instanceof NotSentError);
      throw isUnanswered && this.parts.link.isHttp !== true ? noOrchestrator(thrown.message) : thrown;
    }
  }

  /** Fetches one member's explanation of why a proposal is not decided, and what would help. */
  async why(
    proposalId: string,
    options: Partial<LinkOptions> = {},
    ...surplus: []
  ): Promise<AnswerOf<'explain_proposal'> & AnyFields> {
    checkOptions('swarm.why', options, surplus);
    return this.call('explain_proposal', { proposal_id: proposalId }, linkOptionsOf(options));
  }

  /**
   * Relays a member's signed consensus vote to the other members, for a member that cannot reach the broker (Spec
   * §13.2). To vote on a ticket or in a ballot, use `tickets.vote` or `ballots.vote`.
   */
  async relayVote(
    vote: AnyFields,
    options: Pick<ProposeOptions, keyof CallOptions> = {},
    ...surplus: []
  ): Promise<void> {
    checkOptions('swarm.relayVote', options, surplus);
    const { timeoutMs = ANSWER_MS, signal } = options;
    await this.parts.link.ask('vote', vote, { timeoutMs, signal });
  }

  /**
   * Ends this client's watches and waits, revokes its leases, and closes its connection. Release your locks first.
   *
   * If a lock is still held or a ticket's effect is running, the client first aborts the signals of its leases and
   * locks. It then waits up to 10 s for their release and for the effect, while it renews the leases. After that time,
   * the leases expire instead.
   */
  close(...surplus: []): Promise<void> {
    checkSurplus('swarm.close', surplus);
    return this.features.close(() => {
      this.closed.abort(new SwarmError('the client is closed'));
      return this.parts.link.close();
    });
  }
}
