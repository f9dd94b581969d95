import { readFileSync, existsSync } from 'node:fs';
import { fileJson, JsonFileError, KeyFileError, nativeHash, readKeyFile, signatureSuite } from '@concordat/crypto';
import {
  type KeyVerifier,
  type KeySigner,
  signedAppointment,
  type SignedAppointment,
  isSignedByItsKey,
  listedAppointment,
} from '@concordat/guards';
import { type Digest, type Genesis, swarmId, toBase64Url, isId } from '@concordat/protocol';
import { z } from 'zod';
import { ShapeError, validated } from '@concordat/protocol/checks';
import { readGenesis } from './genesis-setting';
import { COMMON_SETTINGS, type Environment, readSettings, type SettingProblem, SettingsError } from './settings';

/** The settings of every guard that signs notes with its own key. */
export const GUARD_SETTINGS = {
  /** Genesis file of the swarm that the guard monitors. */
  GENESIS_FILE: z.string(),
  /** File with the guard's private key. Only its owner may have read permission. */
  KEY_FILE: z.string(),
  /**
   * File with the appointment that an operator signed for the guard's key. A guard that the member table lists needs
   * none.
   */
  APPOINTMENT_FILE: z.string().default(''),
  /** The guard's name, if neither an appointment file nor the genesis names the guard. If unset, its role is used. */
  NODE_ID: z
    .string()
    .refine((text) => text === '' || isId(text), 'must match [A-Za-z0-9_-]{1,63}')
    .default(''),
  ...COMMON_SETTINGS,
};

/** A guard's name, swarm, signing key and appointment. */
export interface GuardIdentity {
  readonly nodeId: string;
  readonly swarmId: Digest;
  readonly genesis: Genesis;
  readonly signer: KeySigner;
  /** Undefined if the guard relies on the member table alone. */
  readonly appointment: SignedAppointment | undefined;
}

type Schemas = Readonly<Record<string, z.ZodType>> & typeof GUARD_SETTINGS;

/** Reads a guard's settings, genesis, key and appointment. Throws a SettingsError that lists all problems. */
export function configureGuard<S extends Schemas>(
  schemas: S,
  defaults: Readonly<Partial<Record<keyof S, string>>>,
  env: Environment,
  role: SignedAppointment['value']['role'],
) {
  const { settings, problems: found } = readSettings(schemas, defaults, env);
  const problems = [...found];
  const {
    GENESIS_FILE,
    KEY_FILE,
    APPOINTMENT_FILE = '',
    NODE_ID = '',
  } = settings as { readonly [K in keyof Schemas]?: string };
  const genesis = GENESIS_FILE === undefined ? undefined : readGenesis(GENESIS_FILE, problems);
  if (genesis === undefined || KEY_FILE === undefined) throw new SettingsError(problems);
  const signer = readSigner(KEY_FILE, genesis, problems);
  const listed = signer && listedAppointment(genesis.table, toBase64Url(signer.publicKey), 0);
  // The container image and the chart set APPOINTMENT_FILE for every guard, also for one that has replaced the key
  // that the genesis lists.
  const usesTable = listed !== undefined || genesis.table.guards?.some((guard) => guard.role === role) === true;
  const hasNoFile = APPOINTMENT_FILE === '' || (usesTable && !existsSync(APPOINTMENT_FILE));
  const appointment = hasNoFile ? undefined : readAppointment(APPOINTMENT_FILE, problems);
  if (signer !== undefined && appointment !== undefined) {
    const fault = appointmentError(appointment, { signer, genesis, role });
    if (fault !== undefined) problems.push({ key: 'APPOINTMENT_FILE', message: `${fault} (${APPOINTMENT_FILE})` });
  }
  if (signer === undefined || problems.length > 0) throw new SettingsError(problems);
  const identity: GuardIdentity = {
    nodeId: (appointment?.value ?? listed)?.node_id ?? (NODE_ID || role),
    swarmId: swarmId(nativeHash, genesis),
    genesis,
    signer,
    appointment,
  };
  return { settings: settings as { readonly [K in keyof S]: z.output<S[K]> }, identity };
}

function readSigner(path: string, { table }: Genesis, problems: SettingProblem[]): KeySigner | undefined {
  try {
    const { scheme, publicKey, privateKey } = readKeyFile(path);
    if (scheme === table.signatureScheme) return { publicKey, sign: signatureSuite(scheme).prepareSigner(privateKey) };
    problems.push({
      key: 'KEY_FILE',
      message: `contains a key for ${scheme}, but the swarm signs with ${table.signatureScheme}`,
    });
  } catch (error) {
    if (!(error instanceof KeyFileError)) throw error;
    problems.push({ key: 'KEY_FILE', message: error.message });
  }
  return undefined;
}

function readAppointment(path: string, problems: SettingProblem[]): SignedAppointment | undefined {
  try {
    return validated(signedAppointment, fileJson(readFileSync(path)));
  } catch (error) {
    const hint = existsSync(path) ? '' : '. Set it to an empty value if the member table lists this guard';
    problems.push({ key: 'APPOINTMENT_FILE', message: `${whyNoAppointment(error)} (${path})${hint}` });
    return undefined;
  }
}

function whyNoAppointment(error: unknown): string {
  if (error instanceof ShapeError) return `is not a valid appointment: ${error.message}`;
  return error instanceof JsonFileError ? error.message : `cannot be read: ${String(error)}`;
}

/**
 * Checks only what does not depend on the current member table. Operators may have changed since the genesis, and the
 * table may have renewed the guard. `GuardStanding` checks the rest while the guard runs.
 */
function appointmentError(
  appointment: SignedAppointment,
  { signer, genesis, role }: { readonly signer: KeySigner; readonly genesis: Genesis; readonly role: string },
): string | undefined {
  const { value } = appointment;
  if (value.role !== role) return `appoints the role ${value.role}, but this service has the role ${role}`;
  if (value.public_key !== toBase64Url(signer.publicKey)) return 'appoints a different key from the one in KEY_FILE';
  const { table } = genesis;
  const suite = signatureSuite(table.signatureScheme);
  const verify: KeyVerifier = (key, bytes, signature) => suite.verify(key, bytes, signature);
  const isSigned = isSignedByItsKey('appointment', swarmId(nativeHash, genesis), appointment, verify);
  return isSigned ? undefined : "the appointment's signature is invalid, or is for another swarm";
}
