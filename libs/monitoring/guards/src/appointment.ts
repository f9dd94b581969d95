import { toBase64Url, type Digest, operatorThresholdOf, type EpochTable } from '@concordat/protocol';
import { bytes, canonicalInteger, type Checked, id, oneOf, record } from '@concordat/protocol/checks';
import { isSignedByItsKey, signedShape, signValue, type KeyVerifier, type KeySigner, type Signed } from './signed';

/**
 * The roles of the guards that sign notes. The consensus validator has no role here, because it publishes only proofs,
 * which anyone can verify without trusting the validator.
 */
export const GUARD_ROLES = ['security-monitor', 'memory-logger', 'orchestrator'] as const;
export type GuardRole = (typeof GUARD_ROLES)[number];

const APPOINTMENT_FORMAT = 'concordat.appointment.v1';
const appointmentShape = record({
  format: oneOf([APPOINTMENT_FORMAT]),
  node_id: id,
  role: oneOf(GUARD_ROLES),
  public_key: bytes,
  /** The expiry time of the appointment, in milliseconds since 1970. */
  until: canonicalInteger(0),
});

/**
 * A statement that a key may act as a guard of a swarm. Members are not obliged to obey a guard; `command.ts` lists
 * what a guard may request.
 */
export type Appointment = Checked<typeof appointmentShape>;
/** An appointment signed by an operator. Anyone who knows the member table can verify it. */
export type SignedAppointment = Signed<Appointment>;
/** Validates the shape of a signed appointment. */
export const signedAppointment = signedShape(appointmentShape);

/** Signs a guard's appointment with an operator's key. */
export const appoint = (
  swarmId: Digest,
  guard: { readonly nodeId: string; readonly role: GuardRole; readonly publicKey: Uint8Array; readonly until: number },
  operator: KeySigner,
): SignedAppointment =>
  signValue(
    'appointment',
    swarmId,
    {
      format: APPOINTMENT_FORMAT,
      node_id: guard.nodeId,
      role: guard.role,
      public_key: toBase64Url(guard.publicKey),
      until: guard.until,
    },
    operator,
  );

/** The fields of a member table that determine which keys may act as guards or operators. */
export type GuardAuthority = Pick<EpochTable, 'operators' | 'operatorThreshold' | 'guards'>;

/** Returns the appointment that the member table lists for a base64url key, unless it has expired at `nowMs`. */
export function listedAppointment(
  { guards = [] }: GuardAuthority,
  key: string,
  nowMs: number,
): Appointment | undefined {
  const guard = guards.find(({ publicKey }) => toBase64Url(publicKey) === key);
  if (guard === undefined || nowMs > guard.until) return undefined;
  return { format: APPOINTMENT_FORMAT, node_id: guard.nodeId, role: guard.role, public_key: key, until: guard.until };
}

/**
 * Verifies a signed appointment against the current member table at the time `nowMs`, and returns an error message if
 * it is invalid.
 */
export function validateAppointment(
  appointment: SignedAppointment,
  basis: GuardAuthority & { readonly swarmId: Digest; readonly verify: KeyVerifier },
  nowMs: number,
): string | undefined {
  const { key, value } = appointment;
  const threshold = operatorThresholdOf(basis);
  if (threshold > 1)
    return `one operator signed the appointment of ${value.node_id}, but the operator threshold is ${String(threshold)}`;
  if (!basis.operators.some((operator) => toBase64Url(operator) === key))
    return 'the appointment is not signed by an operator of this swarm';
  if (nowMs > value.until) return `the appointment of ${value.node_id} has expired`;
  if (!isSignedByItsKey('appointment', basis.swarmId, appointment, basis.verify))
    return "the appointment's signature is invalid";
  return undefined;
}
