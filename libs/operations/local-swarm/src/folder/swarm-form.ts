import {
  cheapestCertificateForm,
  PROTOCOL_VERSION,
  protocolOf,
  type CertificateForm,
  type EngineName,
  type EpochTable,
} from '@concordat/protocol';
import { type SnapshotStart, usageError } from '@concordat/tooling';

/** The protocol options of a new swarm, shared by `up`, `setup genesis` and `lab bench`. */
export interface SwarmForm extends SnapshotStart {
  readonly engine?: EngineName;
  readonly protocolVersion?: number;
  readonly certificates?: CertificateForm | 'auto';
  readonly threshold?: boolean;
  readonly profile?: SwarmProfile;
}

/** The batch size limits, which are the same for all members. */
type BatchBounds = Pick<EpochTable, 'batchRequestsMax' | 'batchBytesMax'>;

/**
 * Genesis settings for special environments. With `edge`, the largest batch takes a quarter of a second on a 1 Mbit/s
 * link. Larger batches could arrive so late that members replace a correct leader (ADR 14).
 */
export const PROFILES = {
  edge: { batchRequestsMax: 100, batchBytesMax: 32 * 1024 },
} as const satisfies Readonly<Record<string, BatchBounds>>;

/** The name of a profile in PROFILES. */
type SwarmProfile = keyof typeof PROFILES;

/** Returns the default number of members of a new swarm: four, or as many as it takes to tolerate `f` faults. */
export const defaultNodes = (f = 1): number => Math.max(4, 3 * f + 1);

/** Returns the member table settings for a swarm of `n` members with the given options. */
export function settingsOf(
  form: SwarmForm,
  n: number,
  f?: number,
): Pick<EpochTable, 'engine' | 'certificateForm' | 'thresholdKey'> &
  Partial<BatchBounds> & { readonly protocol: number } {
  const { engine = 'pbft', certificates = 'auto', threshold: thresholdKey = false, profile } = form;
  const protocol = form.protocolVersion ?? PROTOCOL_VERSION;
  const certificateForm = certificates === 'auto' ? cheapestCertificateForm(engine, n, f) : certificates;
  return { engine, protocol, certificateForm, thresholdKey, ...(profile === undefined ? {} : PROFILES[profile]) };
}

/** Returns the environment for local members. Variables in `env` override the profile's defaults. */
export const memberEnvironment = ({ profile }: SwarmForm, env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  profile === undefined ? env : { EDGE_OPTIMIZED: 'true', ...env };

/**
 * Throws a CliError if an existing member table conflicts with the requested options. Omitted options are not checked.
 */
export function checkForm(folder: string, asked: SwarmForm, table: EpochTable, way: string): void {
  const certificates = asked.certificates === 'auto' ? undefined : asked.certificates;
  const rows = [
    ['--engine', asked.engine, table.engine],
    ['--certificates', certificates, table.certificateForm],
  ] as const;
  for (const [option, wanted, has] of rows)
    if (wanted !== undefined && wanted !== has)
      throw usageError(`${folder} contains a swarm that uses "${has}", but ${option} is "${wanted}": ${way}.`);
  if (asked.protocolVersion !== undefined && asked.protocolVersion !== protocolOf(table)) {
    const founded = `${folder} contains a swarm that was created with protocol ${String(protocolOf(table))}`;
    throw usageError(`${founded}, but --protocol-version is ${String(asked.protocolVersion)}: ${way}.`);
  }
  const bounds = asked.profile === undefined ? undefined : PROFILES[asked.profile];
  if (bounds !== undefined && table.batchBytesMax !== bounds.batchBytesMax)
    throw usageError(
      `${folder} contains a swarm that was not created with --profile ${String(asked.profile)}: ${way}.`,
    );
  if (asked.threshold === true && !table.thresholdKey)
    throw usageError(`${folder} contains a swarm without a swarm key, but --threshold requires one: ${way}.`);
}
