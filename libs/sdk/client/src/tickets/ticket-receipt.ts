import { swarmId, type Committee, type Digest, type Genesis } from '@concordat/protocol';
import {
  argumentsDigest,
  attestedBytes,
  canonicalArguments,
  isAttested,
  type Attestation,
  type Ticket,
} from '@concordat/shared-state';
import { provenEpochs, type AcrossEpochs } from '../epochs/epoch-chain';
import { CertificateError, Fields } from '../json/json-fields';
import { namedEpoch } from '../epochs/named-epoch';
import { checkOptions } from '../options/check-options';
import { must, verdictOf, type DecisionRefusal } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** The `format` field of a ticket receipt. */
export const TICKET_RECEIPT_FORMAT = 'concordat.ticket-receipt.v1';
/** The default for how far the clock of the machine that checks a receipt may be behind the true time. */
const CLOCK_ERROR_MS = 250;

/**
 * A ticket's state after one of its changes, signed by f + 1 members. {@link verifyReceipt} verifies it offline (Spec
 * §15.8).
 */
export interface TicketReceipt {
  readonly format: typeof TICKET_RECEIPT_FORMAT;
  readonly swarm_id: string;
  readonly epoch: number;
  readonly table_hash: string;
  readonly ticket: Ticket;
  readonly attestations: readonly Attestation[];
}

/** The content of a valid receipt: the ticket, and the epoch whose members signed it. */
export interface ProvenTicket {
  readonly holds: true;
  readonly ticket: Ticket;
  readonly epoch: number;
}

/** The action that a resource is about to perform, which {@link verifyGrant} compares with a receipt. */
export interface IntendedAction {
  /** The client id of the executor that is calling the resource. */
  readonly executor: string;
  /** The kind of action, such as `pay`. */
  readonly kind: string;
  /** The object that the action affects. Default: an empty string. */
  readonly resource?: string | undefined;
  /** The action's exact arguments, as a JSON value. */
  readonly arguments: unknown;
  /** The salt, if the requester used one to keep the arguments out of the log. */
  readonly salt?: string | undefined;
  /** The action's cost, which must not exceed the ticket's `cost_max`. Default: 0. */
  readonly cost?: number | undefined;
  /** The current time in ms since 1970, usually `Date.now()`. */
  readonly nowMs: number;
  /** How far `nowMs` may be behind the true time, in milliseconds. Default: 250. */
  readonly clockErrorMs?: number | undefined;
}

/** Builds a receipt from a ticket and the members' attestations. */
export const ticketReceipt = (
  swarm: Digest,
  { epoch, hash }: Committee,
  ticket: Ticket,
  attestations: readonly Attestation[],
): TicketReceipt => ({
  format: TICKET_RECEIPT_FORMAT,
  swarm_id: swarm,
  epoch,
  table_hash: hash,
  ticket,
  attestations,
});

function proveTicket(
  receipt: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs,
): ProvenTicket {
  const { hash, verifySignature: verify } = primitives;
  const swarm = swarmId(hash, genesis);
  const fields = new Fields(receipt, '', ['format', 'swarm_id', 'epoch', 'table_hash', 'ticket', 'attestations']);
  must(fields.get('format') === TICKET_RECEIPT_FORMAT, `format must be ${TICKET_RECEIPT_FORMAT}`);
  must(fields.digest('swarm_id') === swarm, `swarm_id does not match the genesis, whose id is ${swarm}`);
  const committee = namedEpoch(
    fields.count('epoch'),
    fields.digest('table_hash'),
    provenEpochs(genesis, primitives, across),
  );
  // The ticket's fields need no validation: if the signatures below are valid, an honest member has signed them.
  const ticket = Object(fields.get('ticket')) as Ticket;
  let bytes: Uint8Array;
  try {
    bytes = attestedBytes(hash, swarm, { ticket: ticket.id, revision: ticket.revision }, ticket);
  } catch (error) {
    throw error instanceof RangeError
      ? new CertificateError('ticket is malformed, so members cannot have signed it')
      : error;
  }
  must(
    isAttested({ committee, verify }, bytes, fields.get('attestations')),
    `the signatures do not match the ticket's content, or some are missing: the ticket may have been changed after members of epoch ${committee.epoch} signed it`,
  );
  return { holds: true, ticket, epoch: committee.epoch };
}

/**
 * Verifies offline that f + 1 members signed a ticket. The ticket may have changed since. To decide whether to act, use
 * {@link verifyGrant}.
 *
 * @param across The epoch chain, which is required after epoch 0, and an optional pin.
 * @returns The ticket with `holds: true`, or `holds: false` with a `reason`.
 * @example
 * ```ts
 * const genesis = genesisFromJson(genesisJson);
 * const verdict = verifyReceipt(receipt, genesis, portablePrimitives(genesis.table.signatureScheme));
 * console.log(verdict.holds ? verdict.ticket.state : verdict.reason);
 * ```
 */
export const verifyReceipt = (
  receipt: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): ProvenTicket | DecisionRefusal => {
  checkOptions('verifyReceipt', across, surplus);
  return verdictOf(() => proveTicket(receipt, genesis, primitives, across));
};

/**
 * Returns the reason why a ticket does not permit this action now, or undefined if it does. Throws a RangeError if the
 * arguments are not JSON.
 */
export function grantErrorOf(
  ticket: Ticket,
  action: IntendedAction,
  { hash }: Pick<VerifierPrimitives, 'hash'>,
): string | undefined {
  const { executor, kind, resource = '', salt = '', cost = 0, nowMs, clockErrorMs = CLOCK_ERROR_MS } = action;
  const digest = argumentsDigest(hash, { kind, resource, arguments: canonicalArguments(action.arguments), salt });
  if (ticket.state !== 'started') return `the ticket is ${ticket.state}, not started`;
  if (ticket.executor !== executor) return 'another executor has started the ticket';
  if (ticket.kind !== kind || ticket.resource !== resource || ticket.digest !== digest)
    return 'the ticket is for another kind, resource or arguments';
  if (!(cost <= ticket.cost_max)) return `the ticket may cost ${ticket.cost_max}, not ${cost}`;
  return nowMs + clockErrorMs < (ticket.use_by ?? 0)
    ? undefined
    : 'the receipt has expired, by the clock of this machine';
}

/**
 * Verifies offline that a receipt permits an action now. A resource calls this before it acts.
 *
 * The ticket must be started by `action.executor`, match the action, allow its cost, and not be expired. The receipt
 * must be from the newest known epoch, because all members of an older epoch may be compromised. The resource must also
 * apply each ticket only once and in fence order, as a {@link TicketStore} does.
 *
 * @param across The epoch chain, which is required after epoch 0, and an optional pin.
 * @returns The ticket with `holds: true`, or `holds: false` with a `reason`.
 * @example
 * ```ts
 * const genesis = genesisFromJson(genesisJson);
 * const action = { executor: executorId, kind: 'pay', arguments: { cents: 1999 }, cost: 1999, nowMs: Date.now() };
 * const verdict = verifyGrant(receipt, action, genesis, portablePrimitives(genesis.table.signatureScheme));
 * if (!verdict.holds) throw new Error(verdict.reason);
 * ```
 */
export const verifyGrant = (
  receipt: unknown,
  action: IntendedAction,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): ProvenTicket | DecisionRefusal => {
  checkOptions('verifyGrant', across, surplus);
  checkOptions('verifyGrant.action', action);
  return verdictOf(() => {
    const epochs = provenEpochs(genesis, primitives, across);
    const proven = proveTicket(receipt, genesis, primitives, { epochs });
    must(proven.epoch === epochs.newest.epoch, `the receipt is from epoch ${proven.epoch}, which has ended`);
    let reason: string | undefined;
    try {
      reason = grantErrorOf(proven.ticket, action, primitives);
    } catch (error) {
      // The arguments are untrusted input from the resource's caller, so report invalid ones as a failed verification.
      throw error instanceof RangeError ? new CertificateError(error.message) : error;
    }
    must(reason === undefined, reason ?? '');
    return proven;
  });
};
