import { type Entry, StateError, type SwarmState, type Transaction } from '@concordat/client';
import { ageMs, type Moment, now } from '@concordat/client/internal';
import { BOUNDS } from '@concordat/shared-state';
import { sha256 } from '@concordat/tooling';
import { type CallLimits, ToolError } from './tool';

/** A tool call that must take effect at most once. */
export interface Call {
  readonly tool: string;
  readonly key: string;
  /** The call's arguments as text. Used to detect an idempotency key that is reused for a different call. */
  readonly content: string;
}

/** The record of a tool call in the shared state. */
export interface Marker<Note> {
  readonly entry: Entry;
  readonly note: Note;
  /** True if an earlier call created this marker. */
  readonly repeated: boolean;
}

/**
 * How long one shared lease is used for new markers. After this time, new markers get a new lease. Each lease lasts 24
 * hours, so every marker is kept for at least 23 hours.
 */
const LEASE_USE_MS = 60 * 60 * 1000;

/** Returns true if the error means that the lease has ended or has reached its maximum number of keys. */
const isLeaseSpent = (thrown: unknown): boolean =>
  thrown instanceof StateError && (thrown.code === 'LEASE_ENDED' || thrown.limit === 'attached');

/**
 * Makes tool calls idempotent. For each call, stores a record (a marker) in the shared state, so that even a restarted
 * MCP server recognizes a repeated call.
 *
 * Markers are stored under the key prefix that only this agent may write. Each marker is attached to a lease that is
 * never renewed, and is deleted when that lease expires. Many markers share one lease, because the number of leases per
 * client is limited.
 */
export class Markers {
  private shared: { readonly lease: Promise<number>; readonly askedAt: Moment } | undefined;

  constructor(private readonly state: SwarmState) {}

  /**
   * Creates the call's marker, unless it already exists. The conditions and writes in `beside` are part of the same
   * transaction. Rejects with KEY_REUSED if the existing marker belongs to a different call, and with CONFLICT if a
   * condition in `beside` fails.
   */
  async mark<Note>(call: Call, note: Note, limits: CallLimits, beside: Transaction = {}): Promise<Marker<Note>> {
    const key = `~${this.state.id ?? ''}/mcp/${call.tool}/${sha256(call.key)}`;
    const digest = sha256(call.content);
    const read = { op: 'get', key } as const;
    const { succeeded, results } = await this.withLease(limits, (lease) =>
      this.state.txn(
        {
          if: [{ key, version: 0 }, ...(beside.if ?? [])],
          then: [...(beside.then ?? []), { op: 'put', key, value: JSON.stringify({ digest, note }), lease }, read],
          else: [read],
        },
        limits,
      ),
    );
    const { entry } = results.at(-1) as { readonly entry: Entry | null };
    if (entry === null)
      throw new ToolError(
        'CONFLICT',
        'the revision of the key differs from if_revision, so nothing was written',
        'Read the current value with state_get, then decide whether to write again.',
      );
    const kept = JSON.parse(entry.value) as { readonly digest: string; readonly note: Note };
    if (kept.digest === digest) return { entry, note: kept.note, repeated: !succeeded };
    throw new ToolError(
      'KEY_REUSED',
      `the idempotency_key was already used for a different call of ${call.tool}`,
      'Use a new idempotency_key for a new action.',
    );
  }

  /** Replaces the data that is stored in a marker. */
  async amend<Note>({ entry }: Marker<Note>, note: Note, timeoutMs: number): Promise<void> {
    const value = JSON.stringify({ ...(JSON.parse(entry.value) as object), note });
    await this.state.update(entry.key, value, entry.revision, { lease: entry.lease ?? undefined, timeoutMs });
  }

  /**
   * Waits for a concurrent call to update the marker, and returns the marker's new data. Returns undefined on timeout.
   */
  async amended<Note>({ entry }: Marker<Note>, { timeoutMs, signal }: CallLimits): Promise<Note | undefined> {
    const over = new AbortController();
    const timer = setTimeout(() => over.abort(), timeoutMs);
    const watch = { after: entry.revision, exact: true, signal: AbortSignal.any([signal, over.signal]) };
    try {
      for await (const change of this.state.watch(entry.key, watch))
        if (change.kind === 'put') return (JSON.parse(change.value) as { readonly note: Note }).note;
    } catch (thrown) {
      if (!(thrown instanceof StateError && thrown.code === 'COMPACTED')) throw thrown;
    } finally {
      clearTimeout(timer);
    }
    return undefined;
  }

  private async withLease<T>({ timeoutMs }: CallLimits, use: (lease: number) => Promise<T>): Promise<T> {
    for (let isFirst = true; ; isFirst = false) {
      if (this.shared === undefined || ageMs(this.shared.askedAt) >= LEASE_USE_MS)
        this.shared = { askedAt: now(), lease: this.state.grant(BOUNDS.ttlMsMax, { timeoutMs }) };
      const { shared } = this;
      let lease: number | undefined;
      try {
        return await use((lease = await shared.lease));
      } catch (thrown) {
        if (this.shared === shared && (lease === undefined || isLeaseSpent(thrown))) this.shared = undefined;
        if (!isFirst || !isLeaseSpent(thrown)) throw thrown;
      }
    }
  }
}
