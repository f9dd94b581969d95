import { DAY_MS } from '@concordat/protocol';

/** Fixed ticket limits that are part of the protocol (Spec §15.6). */
export const TICKET_BOUNDS = {
  /** The maximum size of the arguments that a ticket itself contains, as canonical JSON. */
  argumentBytes: 16 * 1024,
  /** The maximum size of arguments that are uploaded in parts (Spec §15.9). */
  largeArgumentBytes: 1024 * 1024,
  parts: 128,
  partBytes: 64 * 1024,
  /** The smallest part size with which the largest arguments can be uploaded. */
  smallPartBytes: 8 * 1024,
  /** The time after which an uploaded part expires if no ticket has used it. */
  uploadMs: 10 * 60 * 1000,
  argumentDepth: 32,
  reasonBytes: 512,
  /**
   * The maximum total size of a ticket's vote reasons as JSON. It ensures that the largest ticket fits into one tree
   * entry.
   */
  voteReasonsBytes: 8192,
  /** The maximum size of a policy as JSON. A policy must fit into one tree entry. */
  policyBytes: 64 * 1024,
  /**
   * The maximum number of open tickets. `openOfOne` is the maximum per requester, where all callers without a key count
   * as one requester.
   */
  open: 20_000,
  openOfOne: 5000,
  /**
   * The maximum number of tickets that one list request returns. The request also stops searching when its work reaches
   * `scanSteps`.
   */
  listed: 200,
  scanSteps: 20_000,
  /** The maximum number of equal tickets that have run, and of those that wait, in one result. */
  equalListed: 3,
  /** The maximum number of values that a search for equal actions ignores. */
  ignored: 256,
  /** The most by which the size of large arguments may differ from that of equal ones. */
  surroundingsBytes: 4096,
  /** The maximum number of tickets in one expiry vote. */
  expiredAtOnce: 128,
  policies: 256,
  kinds: 64,
  approvers: 64,
  /** The maximum number of keys of one approver. */
  approverKeys: 8,
  /** The maximum number of requesters, and of executors, in a policy. */
  parties: 256,
  budgets: 1000,
  /** The maximum number of halts that operators can set on kinds and agents. */
  halts: 256,
  /** The maximum cost. It is small enough that sums of costs are exact as double-precision numbers. */
  cost: 10 ** 15,
  /** The maximum size of a policy's `cost_from`, which each of its tickets repeats. */
  pointerBytes: 128,
  tiers: 8,
  unitDecimals: 15,
  timeMsMin: 500,
  timeMsMax: 30 * DAY_MS,
  receiptMsMax: 15 * 60 * 1000,
  /** The maximum length of a budget's window, and the maximum retention time of ended tickets and their keys. */
  longMsMax: 3660 * DAY_MS,
} as const;

/** The message for a cost that is no integer. Only input validation uses it: it is not part of any agreed result. */
export const COST_RULE = 'must be a whole number: count money in cents, such as 1999 for 19.99';

/**
 * The shares of the state's `bytes` limit that large arguments may use: those of all open tickets and uploads, those of
 * one requester among them, and those of ended tickets.
 */
export const ARGUMENT_SHARES = { open: 1 / 4, openOfOne: 1 / 16, ended: 1 / 16 } as const;

/** The defaults for fields that a policy omits. */
export const POLICY_DEFAULTS = {
  life_ms: 60 * 60 * 1000,
  settle_ms: 10 * 60 * 1000,
  receipt_ms: 60 * 1000,
  keep_ms: 30 * DAY_MS,
} as const;

/** How long a ticket key is remembered by default. A stored policy omits this default. */
export const REMEMBER_MS = 400 * DAY_MS;
