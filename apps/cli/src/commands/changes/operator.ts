import type { StateClient } from '@concordat/client/internal';
import { isBase64Url, OPERATORS_MAX, type OperatorsChange } from '@concordat/protocol';
import { EXIT, renderTable, usageError, type ExitCode } from '@concordat/tooling';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { integer, subjectToken } from '../../arguments/options';
import { approvalOptions, printApplied, type ApprovalOptions } from '../../changes/approve-change';
import { approveKeepingGuards } from '../../guards/keep-guards';
import { type Session } from '../../session';
import { stateOptions, type StateOptions, withRead } from '../../state/connection';

/** The options of all `operator` commands. Each command uses only some of them. */
interface OperatorOptions extends ApprovalOptions {
  readonly publicKey: string;
  readonly operatorThreshold?: number;
}

/** The names of the operators to remove and to add, and the new threshold. */
interface Wanted {
  readonly remove?: string;
  readonly add?: string;
  readonly threshold?: number;
}

const thresholdValue = integer(1, OPERATORS_MAX);
const thresholdOption = (): Option =>
  new Option(
    '--operator-threshold <m>',
    'number of operators that must approve later changes (default: unchanged)',
  ).argParser(thresholdValue);

const appointmentOption = (): Option =>
  new Option(
    '--appointment <file>',
    'appointment file of a guard to keep, if the command does not find it; repeatable',
  ).argParser((file: string, all: readonly string[] | undefined) => [...(all ?? []), file]);

const publicKeyOption = (): Option =>
  new Option('--public-key <key>', 'the new public key, as printed by `concordat setup key`')
    .makeOptionMandatory()
    .argParser((text) => {
      if (text === '' || !isBase64Url(text))
        throw new InvalidArgumentError('It must be a public key in base64url, not a file.');
      return text;
    });

/** Registers the `concordat operator` commands that manage the operators and their threshold. */
export function registerOperator(operator: Command, session: Session): void {
  const named = (name: string, description: string, wanted: (name: string) => Wanted): Command =>
    approvalOptions(operator.command(name))
      .addOption(appointmentOption())
      .description(description)
      .argument('<name>', "the operator's name", subjectToken)
      .action(session.action((text: string, options: OperatorOptions) => change(wanted(text), options, session)));

  stateOptions(operator.command('list'))
    .description('List the operators and their threshold.')
    .action(session.action((options: StateOptions) => list(options, session)));
  named('add', 'Add an operator.', (add) => ({ add }))
    .addOption(publicKeyOption())
    .addOption(thresholdOption());
  named(
    'remove',
    'Remove an operator. Its pending approvals stop counting, and its key can never be added again.',
    (remove) => ({ remove }),
  ).addOption(thresholdOption());
  named('rotate', "Replace an operator's key.", (name) => ({ remove: name, add: name })).addOption(publicKeyOption());
  approvalOptions(operator.command('threshold'))
    .addOption(appointmentOption())
    .description('Set the number of operators that must approve a change.')
    .argument('<m>', 'the new threshold', thresholdValue)
    .action(session.action((threshold: number, options: OperatorOptions) => change({ threshold }, options, session)));
}

async function list(options: StateOptions, session: Session): Promise<ExitCode> {
  const { threshold, operators } = await withRead(options, session, ({ changes }) =>
    changes.list({ timeoutMs: options.timeoutMs }),
  );
  const table = renderTable(
    ['operator', 'public key'],
    operators.map(({ name, key }) => [name, key]),
  );
  session.output.result(
    { threshold, operators },
    () => `${table}\nA change needs ${threshold} of ${operators.length} operators.`,
  );
  return EXIT.done;
}

/** Looks up an operator's key in a response that f + 1 members have signed, so that one member cannot substitute another key. */
async function keyOf({ changes }: StateClient, name: string, timeoutMs: number): Promise<string> {
  const { operators } = await changes.list({ timeoutMs });
  const found = operators.find((each) => each.name === name);
  if (found === undefined)
    throw usageError(
      `${name} is not an operator. The operators are: ${operators.map((each) => each.name).join(', ')}.`,
    );
  return found.key;
}

async function change(wanted: Wanted, options: OperatorOptions, session: Session): Promise<ExitCode> {
  const { remove, add, threshold = options.operatorThreshold } = wanted;
  const build = async (swarm: StateClient): Promise<OperatorsChange> => ({
    kind: 'operators',
    ...(remove === undefined ? {} : { remove: [await keyOf(swarm, remove, options.timeoutMs)] }),
    ...(add === undefined ? {} : { add: [{ name: add, key: options.publicKey }] }),
    ...(threshold === undefined ? {} : { threshold }),
  });
  return printApplied(await approveKeepingGuards(build, options, session), options, session);
}
