import { operatorThresholdOf, type EpochTable } from '@concordat/protocol';
import { usageError } from '@concordat/tooling';

/** The operators of a new swarm, as `up`, `setup genesis` and `setup provision` take them. */
export interface OperatorForm {
  /** The number of operator keys to generate. */
  readonly operators?: number;
  readonly operatorThreshold?: number;
}

/** Returns the number of operator keys to generate. The default is the least number that the threshold allows. */
export const operatorCountOf = (form: OperatorForm): number => form.operators ?? form.operatorThreshold ?? 1;

/**
 * Returns the operator threshold of a new swarm with `count` operators. The default is a majority with `--operators`.
 * Without that option it is 1. Throws a CliError if the swarm cannot have the
 * requested threshold.
 */
export function foundingThreshold(form: OperatorForm, count = operatorCountOf(form)): number {
  const { operatorThreshold: threshold, operators } = form;
  if (threshold === undefined) return operators !== undefined ? Math.floor(count / 2) + 1 : 1;
  if (threshold > count)
    throw usageError(
      `--operator-threshold is ${threshold}, but the number of operators is ${count}: lower the threshold, or add operators with --operators.`,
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
