import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { KeyFileError, nativeHash, readKeyFile, signatureSuite, type StoredKey } from '@concordat/crypto';
import { renameFile } from '@concordat/files';
import {
  appoint,
  validateAppointment,
  signedAppointment,
  type GuardRole,
  type SignedAppointment,
} from '@concordat/guards';
import {
  DAY_MS,
  equalBytes,
  fromBase64Url,
  swarmId,
  type Genesis,
  type SignatureScheme,
  type TableGuard,
} from '@concordat/protocol';
import { validated } from '@concordat/protocol/checks';
import { makeKey, readMemberKey, replaceFile } from '@concordat/tooling';

/** The duration of a guard's signed appointment, which equals that of a TLS certificate. */
const TERM_MS = 730 * DAY_MS;
/** An appointment that expires within this time is renewed, because the guard may then run for a year. */
const LEFT_MIN_MS = 395 * DAY_MS;
/**
 * The end of the term of a guard in the member table. Such a guard can be dismissed, so it need not expire, and
 * renewing its term would need the approval of several operators.
 */
export const TABLE_TERM_END = Date.UTC(9999, 0);

/** The guard to appoint. `until` is the expiry time in milliseconds since 1970. */
export interface Appointee {
  readonly nodeId: string;
  readonly role: GuardRole;
  readonly publicKey: Uint8Array;
  readonly until: number;
}

/** Signs an appointment with an operator's key. */
export function appointWith(operator: StoredKey, genesis: Genesis, appointee: Appointee): SignedAppointment {
  const suite = signatureSuite(genesis.table.signatureScheme);
  const signer = { publicKey: operator.publicKey, sign: suite.prepareSigner(operator.privateKey) };
  return appoint(swarmId(nativeHash, genesis), appointee, signer);
}

/** Serializes an appointment to the text of an appointment file. */
export const appointmentText = (appointment: SignedAppointment): string =>
  `${JSON.stringify(appointment, undefined, 2)}\n`;

/** The files with which a guard authenticates its notes. */
export interface GuardCredentials {
  readonly keyFile: string;
  readonly appointmentFile: string;
}

/**
 * Returns the key and appointment files of a local guard in `folder`. Creates them if they are missing or damaged, and
 * renews an appointment that expires soon. Throws a CliError if the key cannot be created, and passes on file system
 * errors.
 */
export function guardCredentials(options: {
  readonly folder: string;
  readonly role: GuardRole;
  /** The guard's name. Defaults to its role. */
  readonly nodeId?: string;
  readonly genesis: Genesis;
  readonly operatorKeyFile: string;
  readonly nowMs: number;
}): GuardCredentials {
  const { folder, role, nodeId = role, genesis, operatorKeyFile, nowMs } = options;
  const credentials = { keyFile: join(folder, 'key.json'), appointmentFile: join(folder, 'appointment.json') };
  const { publicKey } = guardKey(credentials.keyFile, genesis.table.signatureScheme);
  if (!isValidUntil(credentials.appointmentFile, { genesis, role, nodeId, publicKey }, nowMs + LEFT_MIN_MS)) {
    const appointee = { nodeId, role, publicKey, until: nowMs + TERM_MS };
    const appointment = appointWith(readMemberKey(operatorKeyFile), genesis, appointee);
    replaceFile(credentials.appointmentFile, appointmentText(appointment));
  }
  return credentials;
}

/** Returns the member table's entry for the guard whose key is in `folder`. Creates the key if necessary. */
export const tableGuardIn = (folder: string, role: GuardRole, scheme: SignatureScheme): TableGuard => ({
  nodeId: role,
  role,
  publicKey: guardKey(join(folder, 'key.json'), scheme).publicKey,
  until: TABLE_TERM_END,
});

/** Reads a guard's key, or creates one. A damaged key can safely be replaced, because a guard has no vote history. */
function guardKey(file: string, scheme: SignatureScheme): Pick<StoredKey, 'publicKey'> {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  if (existsSync(file)) {
    try {
      return readKeyFile(file);
    } catch (thrown) {
      if (!(thrown instanceof KeyFileError)) throw thrown;
      renameFile(file, `${file}.damaged`);
    }
  }
  return makeKey(file, scheme);
}

/** Returns true if the file contains an appointment for this key and role that is still valid at `untilMs`. */
function isValidUntil(
  file: string,
  of: Pick<Appointee, 'role' | 'nodeId' | 'publicKey'> & { readonly genesis: Genesis },
  untilMs: number,
): boolean {
  try {
    const appointment = validated(signedAppointment, JSON.parse(readFileSync(file, 'utf8')));
    const { role, node_id: nodeId, public_key: key } = appointment.value;
    if (role !== of.role || nodeId !== of.nodeId || !equalBytes(fromBase64Url(key), of.publicKey)) return false;
    const { table } = of.genesis;
    const suite = signatureSuite(table.signatureScheme);
    const basis = {
      swarmId: swarmId(nativeHash, of.genesis),
      operators: table.operators,
      verify: (by: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => suite.verify(by, bytes, signature),
    };
    return validateAppointment(appointment, basis, untilMs) === undefined;
  } catch {
    // A missing or unreadable appointment is simply reissued.
    return false;
  }
}
