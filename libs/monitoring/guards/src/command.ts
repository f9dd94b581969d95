import { anyObject, bytes, canonicalInteger, type Checked, id, oneOf, variants } from '@concordat/protocol/checks';

/** The protection levels, which control how sensitive and how active a swarm's guards are. */
export const PROTECTION_LEVELS = ['minimal', 'standard', 'enhanced', 'maximum'] as const;
export type ProtectionLevel = (typeof PROTECTION_LEVELS)[number];

/**
 * The maximum duration of a temporary command. After this time, members return to normal behaviour without a further
 * command, so a crashed sender cannot leave a command in effect.
 */
const LASTING_MS_MAX = 600_000;
const forMs = canonicalInteger(1_000, LASTING_MS_MAX);

/**
 * Validates a command to members. Each member decides independently whether to follow it, and no command affects the
 * content of a vote.
 */
export const memberCommandShape = variants('kind', {
  /**
   * Start a view change that ends the given view. A member that is in a different view rejects the command, so
   * repeating the command causes no second view change.
   */
  'view-change': { epoch: canonicalInteger(0), view: canonicalInteger(0) },
  /** Limit the rate of new client requests. Each gateway applies the limit separately. */
  'limit-clients': { requests_per_second: canonicalInteger(1, 1_000_000), for_ms: forMs },
  /** Extend the leader timeout by a random amount, up to `percent` of its normal value. */
  'randomise-timeouts': { percent: canonicalInteger(1, 100), for_ms: forMs },
  /** Send the member's status to the other members immediately, and fetch anything that is missing. */
  reconcile: {},
  /** Approve the isolation of a member, if the proof is valid. */
  'approve-isolation': { node_id: id, proof: bytes },
  /** Approve the release of an isolated member, if it has been isolated long enough. */
  'approve-release': { node_id: id },
});
/** A command that the orchestrator or an operator can send to members. */
export type MemberCommand = Checked<typeof memberCommandShape>;

/** Validates an operator's command to the orchestrator. */
export const operatorCommandShape = variants('kind', {
  level: { level: oneOf(PROTECTION_LEVELS) },
  /** An operation on the member table (Spec §7.1), with the operator's approval of it. */
  change: { operation: anyObject, approval: bytes },
  /** A command to forward to all members. */
  members: { command: memberCommandShape },
});
/** A command that an operator can send to the orchestrator. */
export type OperatorCommand = Checked<typeof operatorCommandShape>;
