import type { Digest, Envelope, Sequence, View } from '@concordat/protocol';
import { firstWithin, volumeOf } from '../batch-share';
import type { Context } from '../member/context';
import type { Complaints } from './complaints';
import { Expectation } from './expectation';

/** After this many progress timeouts, every backup takes over an envelope, because its origin may be down or faulty. */
const TIMEOUTS_UNTIL_TAKEN_OVER = 2;

/**
 * Selects the envelopes by which a backup measures the leader (Spec §3.8). The backup must have sent them to the leader
 * itself. Otherwise a faulty member could have an honest leader replaced, by relaying envelopes only to the backups.
 */
export class OwedEnvelopes {
  /** The waiting envelopes that this member has admitted and relayed, oldest first. */
  private readonly relayed = new Map<Digest, Envelope>();

  constructor(
    private readonly context: Context,
    private readonly complaints: Complaints,
  ) {}

  onRelayed(envelopes: readonly Envelope[]): void {
    this.dropRemoved();
    for (const envelope of envelopes) this.relayed.set(envelope.id, envelope);
  }

  onExecuted(id: Digest): void {
    this.relayed.delete(id);
  }

  /** Selects up to one batch of this member's envelopes, and up to half a batch that it takes over from others. */
  select(): Expectation | undefined {
    this.dropRemoved();
    const { batchSize } = this.context;
    const own = firstWithin(this.relayed.values(), 1, batchSize);
    const others = this.takeOver();
    if (own.length + others.length === 0) return undefined;
    // At the leader, a forwarded envelope waits behind this member's whole backlog.
    const volume = volumeOf(others.length === 0 ? own : this.relayed.values(), batchSize) + volumeOf(others, batchSize);
    return new Expectation(this.context, [...own, ...others], volume);
  }

  /** Drops the oldest envelopes if they have left the pool without being executed here, as in a state transfer. */
  private dropRemoved(): void {
    for (const id of this.relayed.keys()) {
      if (this.context.pool.get(id) !== undefined) return;
      this.relayed.delete(id);
    }
  }

  /** Lets this member verify a complaint, even if it has no clients, or if the leader serves its clients well. */
  private takeOver(): Envelope[] {
    const { context, complaints } = this;
    const { at, pool, self, leader, timeouts, batchSize } = context;
    const lateSince = at - TIMEOUTS_UNTIL_TAKEN_OVER * timeouts.progressMs;
    const complaining = complaints.members().filter((member) => member !== self && pool.holdsFrom(member));
    if (complaining.length === 0 && (pool.oldestSince ?? at) > lateSince) return [];
    const backlogs = [...pool.byOrigin()].filter(
      ([origin, { since }]) => since <= lateSince || complaining.some((member) => member === origin),
    );
    return backlogs.flatMap(([origin, { envelopes }]) => {
      const taken = firstWithin(envelopes, 1 / (2 * backlogs.length), batchSize).filter(
        ({ id }) => !this.relayed.has(id),
      );
      if (origin !== leader) this.forward(taken.filter(({ id }) => pool.proposedAt(id) === undefined));
      return taken;
    });
  }

  private forward(envelopes: readonly Envelope[]): void {
    if (envelopes.length === 0) return;
    const draft = { kind: 'requests', view: 0 as View, sequence: 0 as Sequence, envelopes } as const;
    this.context.emit({ kind: 'send', to: this.context.leader, draft });
  }
}
