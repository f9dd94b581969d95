import {
  BATCH_OVERHEAD_BYTES,
  isAboutState,
  MEMBER_CATEGORIES,
  OBSERVER,
  reject,
  hadFeature,
  type Authentic,
  type Category,
  type Envelope,
  type MemberIndex,
  type Millis,
  type Rejection,
} from '@concordat/protocol';
import { isExecuted } from '../ledger';
import type { CatchUp } from './transfer/catch-up';
import type { Context } from './context';
import type { Executor } from './executor';
import { type Relay } from './relay';

/** Admits envelopes to the pool, both those that clients submit to this member and those that other members relay. */
export class Admission {
  constructor(
    private readonly context: Context,
    private readonly executor: Executor,
    private readonly catchUp: CatchUp,
    private readonly relay: Relay,
  ) {}

  /**
   * Handles an envelope from a client. The checks are strictest here, because the client can still receive the reason
   * for a rejection.
   */
  onSubmit(envelope: Authentic, deadlineClock = this.context.clock): void {
    const { context } = this;
    const rejection =
      this.refuseSubmission(envelope, deadlineClock) ??
      this.refuseNewClient(envelope) ??
      this.admit(envelope, context.self);
    if (rejection !== undefined) {
      context.emit({ kind: 'refused', id: envelope.id, rejection });
      return;
    }
    this.relay.add(envelope);
    context.emit({ kind: 'admitted', envelope });
  }

  /**
   * Handles an envelope that another member relayed. An expired envelope is still ordered once, so that all members
   * record the outcome `expired`.
   */
  onRelayed(envelope: Authentic, origin: MemberIndex): void {
    if (this.isForgotten(envelope)) return;
    this.admit(envelope, origin, this.catchUp.wasAskedFor(envelope.id, origin));
    this.context.pool.release(envelope.id);
    this.context.pool.setCommon(envelope.id, true);
  }

  /** Carries an unexecuted envelope over from the previous epoch's pool, even if that exceeds the pool's limits. */
  takeOver(envelope: Authentic, origin: MemberIndex): void {
    const { ledger, pool } = this.context;
    if (!this.isForgotten(envelope) && !isExecuted(ledger, envelope)) pool.takeOver(envelope, origin);
  }

  /** Removes the envelopes that expired so long ago that no member will order them. */
  dropForgotten(): void {
    this.context.pool.removeWhere((envelope) => this.isForgotten(envelope));
  }

  private refuseSubmission(envelope: Authentic, deadlineClock: Millis): Rejection | undefined {
    const { committee, ledger, self } = this.context;
    // Use the later of the clock and log time (Spec §6.3). If the clock was set back, a deadline that is valid by the
    // clock could already have expired in log time.
    const time = Math.max(deadlineClock, ledger.logTime);
    if (self === OBSERVER)
      return reject(
        'not_a_member',
        'this node is not currently a member of the swarm: send the request to another member',
      );
    const { categories, earliestDeadline, latestDeadline } = envelope.summary;
    const own = categories.find((category) => (MEMBER_CATEGORIES as readonly Category[]).includes(category));
    if (envelope.signer.kind === 'client' && own !== undefined)
      return reject('inauthentic_request', `only members may submit requests of category ${own}`);
    if (categories.every((category) => category !== 'state' && category !== 'system') && !ledger.permits(envelope))
      return reject(
        'inauthentic_request',
        'the signing key is not admitted with a role that may write, or its admission has ended, or its delegation is invalid: see `concordat client show`',
      );
    if (isAboutState(envelope) && !hadFeature(committee.table, 'sharedState'))
      return reject('malformed', "protocol 1 does not support requests of category 'state'");
    const { requestLifetimeMaxMs, logTimeBoundMs, batchRequestsMax, batchBytesMax } = committee.table;
    const size = envelope.bytes.length + BATCH_OVERHEAD_BYTES.batch + BATCH_OVERHEAD_BYTES.envelope;
    if (envelope.summary.count > batchRequestsMax || size > batchBytesMax) {
      const what = `${String(envelope.summary.count)} requests and ${String(size)} bytes`;
      return reject('batch_too_large', `the envelope exceeds the batch limits: it has ${what}`);
    }
    // Log time may lag behind this member's clock by up to `logTimeBoundMs`. Subtract that bound from the latest
    // allowed deadline, so that a deadline accepted here is also accepted at execution.
    const latest = time + Math.max(1, requestLifetimeMaxMs - logTimeBoundMs);
    if (earliestDeadline > time && latestDeadline <= latest) return undefined;
    for (const { expiresAt } of envelope.requests) {
      if (expiresAt > time && expiresAt <= latest) continue;
      const off = expiresAt <= time ? `${String(time - expiresAt)} ms ago` : `${String(expiresAt - time)} ms ahead`;
      return reject(
        'deadline_out_of_bounds',
        `deadline ${String(expiresAt)} must be in (${String(time)}, ${String(latest)}]: by this member's clock it is ${off}. If that is unexpected, check the clocks of the client and the member`,
      );
    }
    return undefined;
  }

  private admit(envelope: Authentic, origin: MemberIndex, isFetched = false): Rejection | undefined {
    const { ledger, pool } = this.context;
    if (this.executor.wasSpent(envelope.id))
      return reject(
        'redundant',
        'the envelope was already ordered, but it had expired or was refused, so it cannot be submitted again',
      );
    if (isExecuted(ledger, envelope))
      return reject(
        'nonce_used',
        'the nonces are already used or below the nonce window: check whether another process signs with the same key, or a clock was set back',
      );
    return pool.admit(envelope, origin, isFetched);
  }

  /**
   * Rejects a new client while the client table, or its quota of that table, is full (Spec §9.5).
   * The check applies only to envelopes that no member has admitted yet. Once a member has admitted an envelope, the
   * envelope must be ordered. Otherwise that member would time out and start a view change alone.
   */
  private refuseNewClient(envelope: Authentic): Rejection | undefined {
    const { id, signerKey } = envelope;
    const { ledger, pool, committee, clock } = this.context;
    const overQuota = ledger.recordRefusal(envelope, Math.max(clock, ledger.logTime) as Millis);
    if ((overQuota === undefined && ledger.hasRoomFor(signerKey)) || pool.get(id) !== undefined) return undefined;
    const { clientsMax, requestLifetimeMaxMs, logTimeBoundMs } = committee.table;
    const limit = overQuota?.refused ?? `clients_max is ${String(clientsMax)}`;
    const keptSeconds = Math.ceil((requestLifetimeMaxMs + logTimeBoundMs) / 1000);
    return reject(
      'pool_full',
      `the client table is full (${limit}), so new clients are refused. A client's record expires ${String(keptSeconds)} s after its last request: retry later, and reuse one client for many requests`,
    );
  }

  /**
   * Returns true if all deadlines in the envelope passed more than one request lifetime ago in log time. By then, no
   * client is waiting for the outcome.
   */
  private isForgotten(envelope: Envelope): boolean {
    const { ledger, committee } = this.context;
    const before = ledger.logTime - committee.table.requestLifetimeMaxMs;
    return envelope.summary.latestDeadline < before;
  }
}
