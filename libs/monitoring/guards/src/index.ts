export {
  appoint,
  validateAppointment,
  GUARD_ROLES,
  listedAppointment,
  signedAppointment,
  type GuardAuthority,
  type GuardRole,
  type SignedAppointment,
} from './appointment';
export {
  operatorCommandShape,
  PROTECTION_LEVELS,
  type MemberCommand,
  type OperatorCommand,
  type ProtectionLevel,
} from './command';
export {
  isNoteRefusal,
  isNewerThan,
  NoteReader,
  NoteWriter,
  type VerifiedNote,
  type NoteContent,
  type NoteKind,
  type SignedNote,
} from './note';
export { clipped, COUNTERMEASURES, DETAIL_MAX, type Countermeasure, type Response } from './response';
export { SenderRateLimit } from './sender-rate-limit';
export {
  isSignedByItsKey,
  signedShape,
  signingBytes,
  signValue,
  type KeyVerifier,
  type KeySigner,
  type Purpose,
  type Signed,
} from './signed';
export {
  THREAT_KINDS,
  THREAT_LEVELS,
  type ProvenThreat,
  type SuspectedThreat,
  type Threat,
  type ThreatKind,
  type ThreatLevel,
} from './threat';
