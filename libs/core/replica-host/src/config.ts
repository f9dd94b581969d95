/**
 * How the vote log is synced: `async` does not block the event loop, and `sync` blocks it once per event-loop turn. The
 * faster mode depends on the disk, so measure both.
 */
export type GroupCommitMode = 'async' | 'sync';

/** The local limits of a host. Safety does not depend on any of them. */
export interface HostConfig {
  /**
   * The maximum number of queued messages from one member in each inbox lane (consensus or client). Further messages
   * are dropped, and the protocol resends them.
   */
  readonly inboxPerMemberMessagesMax: number;
  /**
   * The maximum queued bytes from one member in each inbox lane (consensus or client). An empty queue always accepts
   * one message.
   */
  readonly inboxPerMemberBytesMax: number;
  /** The maximum number of queued envelopes from this member's own gateway. */
  readonly submitsMax: number;
  /** The maximum queued bytes from this member's own gateway. */
  readonly submitBytesMax: number;
  /**
   * The number of consensus messages that are processed for each client item while both kinds are waiting. A client
   * item is a submitted envelope, or a message that relays envelopes.
   */
  readonly consensusPerClient: number;
  /** The maximum number of events processed in one event-loop turn. */
  readonly eventsPerTurnMax: number;
  /** The time in milliseconds after which the host stops processing new events in the current event-loop turn. */
  readonly turnMs: number;
  /** The maximum number of effects that wait for the disk. At this limit, the host stops processing events. */
  readonly outboxEffectsMax: number;
  /**
   * The maximum bytes that may wait to be synced to disk. At this limit, the host stops processing events. The value is
   * well below the vote log's own buffer limit.
   */
  readonly unsyncedBytesMax: number;
  readonly groupCommit: GroupCommitMode;
  /** The maximum bytes of decided batches in flight to one member. */
  readonly supplyPerMemberBytesMax: number;
  /** The maximum bytes of decided batches in flight to all members together. */
  readonly supplyBytesMax: number;
  /** The maximum number of undecided envelopes whose arrival time is stored. Each entry takes about 150 bytes. */
  readonly arrivalsMax: number;
  /**
   * The maximum number of slots per kind of vote in the vote registry. It must exceed the largest window. Otherwise a
   * leader that proposes in descending order makes the registry drop a high sequence, and refuse the next vote.
   */
  readonly registrySlotsMax: number;
}

/** The default limits. Operators can configure only `groupCommit`. */
export const DEFAULT_HOST_CONFIG: HostConfig = {
  inboxPerMemberMessagesMax: 4096,
  inboxPerMemberBytesMax: 8 * 1024 * 1024,
  submitsMax: 8192,
  submitBytesMax: 16 * 1024 * 1024,
  consensusPerClient: 8,
  eventsPerTurnMax: 256,
  turnMs: 4,
  outboxEffectsMax: 16_384,
  unsyncedBytesMax: 16 * 1024 * 1024,
  groupCommit: 'async',
  supplyPerMemberBytesMax: 512 * 1024,
  supplyBytesMax: 1024 * 1024,
  arrivalsMax: 65_536,
  registrySlotsMax: 262_144,
};
