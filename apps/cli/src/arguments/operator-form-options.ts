import { type OperatorForm } from '@concordat/local-swarm';
import { OPERATORS_MAX, operatorThresholdOf, type EpochTable } from '@concordat/protocol';
import { type Command } from 'commander';
import { type Output } from '../output/output';
import { integer } from './options';

/** Adds the options for the operators of a new swarm to a command. */
export const operatorFormOptions = (command: Command): Command =>
  command
    .option(
      '--operators <n>',
      'number of operator keys to generate for a new swarm (default: 1, or as many as --operator-threshold needs)',
      integer(1, OPERATORS_MAX),
    )
    .option(
      '--operator-threshold <m>',
      'number of operators that must approve a change (default: a majority with --operators, otherwise 1)',
      integer(1, OPERATORS_MAX),
    );

/** Warns if each of several operators can act alone, unless the user asked for that. */
export function warnOfThresholdOne(output: Output, form: OperatorForm, table: EpochTable): void {
  const count = table.operators.length;
  if (count < 2 || operatorThresholdOf(table) > 1 || form.operatorThreshold !== undefined) return;
  const message = `the operator threshold is 1, so each of the ${count} operators can change the swarm alone. To require the approval of several operators, pass --operator-threshold.`;
  output.warning(message);
}
