import {
  FIRST_PROTOCOL,
  operatorThresholdOf,
  PROTOCOL_VERSION,
  supports,
  type EpochTable,
  type ProtocolFeature,
} from '@concordat/protocol';
import { usageError } from '@concordat/tooling';

/** The operators of a new swarm, as `up`, `setup genesis` and `setup provision` take them. */
export interface OperatorForm {
  /** The number of operator keys to generate. */
  readonly operators?: number;
  readonly operatorThreshold?: number;
  readonly protocolVersion?: number;
}

/** Returns true if the protocol of a new swarm has a feature. */
export const formSupports = ({ protocolVersion = PROTOCOL_VERSION }: OperatorForm, feature: ProtocolFeature): boolean =>
  supports(protocolVersion, feature);

/** Returns the number of operator keys to generate. The default is the least number that the threshold allows. */
export const operatorCountOf = (form: OperatorForm): number => form.operators ?? form.operatorThreshold ?? 1;

/**
 * Returns the operator threshold of a new swarm with `count` operators. The default is a majority with `--operators`.
 * Without that option it is 1, as in the releases that had no threshold. Throws a CliError if the swarm cannot have the
 * requested threshold.
 */
export function foundingThreshold(form: OperatorForm, count = operatorCountOf(form)): number {
  const { operatorThreshold: threshold, operators, protocolVersion } = form;
  if (threshold === undefined)
    return operators !== undefined && formSupports(form, 'operatorThreshold') ? Math.floor(count / 2) + 1 : 1;
  if (threshold > count)
    throw usageError(
      `--operator-threshold is ${threshold}, but the number of operators is ${count}: lower the threshold, or add operators with --operators.`,
    );
  if (threshold > 1 && !formSupports(form, 'operatorThreshold'))
    throw usageError(
      `--operator-threshold ${threshold} needs protocol ${FIRST_PROTOCOL.operatorThreshold}, but --protocol-version is ${String(protocolVersion)}: omit one of the two options.`,
    );
  return threshold;
}

/** Throws a CliError if an existing genesis has other operators than requested. Omitted options are not checked. */
export function checkOperatorForm(folder: string, form: OperatorForm, table: EpochTable): void {
  const rows = [
    ['--operators', form.operators, table.operators.length],
    ['--operator-threshold', form.operatorThreshold, operatorThresholdOf(table)],
  ] as const;
  for (const [option, requested, founded] of rows)
    if (requested !== undefined && requested !== founded)
      throw usageError(
        `${folder} contains a swarm that was created with ${option} ${founded}, not ${requested}: omit the option, and change the running swarm with \`concordat operator\`.`,
      );
}
