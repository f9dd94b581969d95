import { type PolicyTerms } from '@concordat/client';
import { RULES } from '@concordat/shared-state';
import { CliError, EXIT, usageError, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { repeated } from '../../arguments/options';
import { refuseSecondVariant } from '../../changes/personal-changes';
import { CLIENT_FORMS, ClientArguments } from '../../clients/client-arguments';
import { type Session } from '../../session';
import { keyOption, type OfflineOptions, operatorOptions, withWrite } from '../../state/connection';
import { count } from '../../state/user-input';
import { ApproverArguments, KEYS_HELP } from '../../ticket/approver-arguments';
import { costEditOf, type CostFlags, costUpdateOptions, tierWarnings } from '../../ticket/cost-flags';
import { keyEditOf, type KeyFlags } from '../../ticket/key-flags';
import { reviewKeys } from '../../ticket/key-review';
import { PERIOD_FLAGS, type PeriodFlags, periodOptions } from '../../ticket/period-flags';
import { type PolicyEdit, updatePolicy } from '../../ticket/policy-edit';
import { ruleOf } from '../../ticket/policy-input';
import { printPolicy } from '../../ticket/policy-reads';
import { checkInput, lifeTime, withoutUndefined } from '../../ticket/user-input';

type ListFlag = `${'add' | 'remove'}${'Kind' | 'Requester' | 'Approver' | 'Executor'}`;

interface UpdateOptions
  extends OfflineOptions, CostFlags, KeyFlags, PeriodFlags, Readonly<Partial<Record<ListFlag, readonly string[]>>> {
  readonly rule?: PolicyTerms['rule'];
  readonly budget?: string | false;
  readonly exclusive?: boolean;
  readonly life?: number;
  readonly unsureAfter?: number;
  readonly haltAfter?: number;
}

/** Registers `concordat ticket policy update`. */
export function registerPolicyUpdate(policy: Command, session: Session): void {
  const command = policy
    .command('update')
    .description("Change single settings of a policy, and keep all others. Requires an operator's key.")
    .argument('<name>', 'name of the policy')
    .option('--add-approver <[label=]client>', 'add an approver, or change its label', repeated)
    .option('--remove-approver <client>', 'remove an approver with all its keys', repeated)
    .option('--add-key <approver=client>', 'give another key to the approver with this label or key', repeated)
    .option('--remove-key <client>', 'remove one key of an approver', repeated)
    .option('--add-requester <client>', 'add a requester; "anybody" replaces all requesters', repeated)
    .option('--remove-requester <client>', 'remove a requester, or "anybody"', repeated)
    .option('--add-executor <client>', 'add an executor', repeated)
    .option('--remove-executor <client>', 'remove an executor', repeated)
    .option('--add-kind <kind>', 'cover another kind of ticket', repeated)
    .option('--remove-kind <kind>', 'no longer cover a kind of ticket', repeated)
    .option('--rule <rule>', `required approvals: a number, or one of ${RULES.join(', ')}`, ruleOf)
    .option('--budget <name>', 'budget to which the tickets are charged')
    .option('--no-budget', 'charge the tickets to no budget')
    .option('--exclusive', 'run only one ticket per resource at a time')
    .option('--no-exclusive', 'let tickets for the same resource run at the same time')
    .option('--life <time>', 'time after which a ticket expires if it has not started', lifeTime)
    .option('--unsure-after <time>', 'time after which a started ticket without an outcome becomes unsure', lifeTime)
    .option('--halt-after <n>', 'halt a kind after this many failures in a row; 0 means never', count)
    .addHelpText('after', `\nA client is ${CLIENT_FORMS}. Repeat a flag for each kind or client.\n${KEYS_HELP}`);
  operatorOptions(keyOption(costUpdateOptions(periodOptions(command, { hasDefaults: false })))).action(
    session.action((name: string, options: UpdateOptions) => update(name, options, session)),
  );
}

async function editOf(options: UpdateOptions, given: ApproverArguments): Promise<PolicyEdit> {
  const { clients } = given;
  const { rule, budget, exclusive, life, unsureAfter, haltAfter } = options;
  const requesters: ClientArguments['ids'] = async (texts, ...rest) => [
    ...texts.filter((text) => text === 'anybody'),
    ...(await clients.ids(
      texts.filter((text) => text !== 'anybody'),
      ...rest,
    )),
  ];
  const lists = {
    kinds: { add: options.addKind ?? [], remove: options.removeKind ?? [] },
    requesters: {
      add: await requesters(options.addRequester ?? [], '--add-requester', 'grant'),
      remove: await requesters(options.removeRequester ?? [], '--remove-requester', 'refer'),
    },
    approvers: {
      add: await given.approvers(options.addApprover ?? [], '--add-approver'),
      remove: await clients.ids(options.removeApprover ?? [], '--remove-approver', 'refer'),
    },
    executors: {
      add: await clients.ids(options.addExecutor ?? [], '--add-executor', 'grant'),
      remove: await clients.ids(options.removeExecutor ?? [], '--remove-executor', 'refer'),
    },
  };
  const settings = withoutUndefined({
    ...{ rule, budget: budget === false ? null : budget, exclusive },
    ...{ life_ms: life, settle_ms: unsureAfter, halt_after: haltAfter },
  });
  const costs = costEditOf(options);
  if (
    Object.keys({ ...settings, ...costs }).length === 0 &&
    PERIOD_FLAGS.every((flag) => options[flag] === undefined) &&
    (options.addKey ?? options.removeKey) === undefined &&
    Object.values(lists).every(({ add, remove }) => add.length + remove.length === 0)
  )
    throw usageError('specify a change, such as --add-approver acme/alice or --rule 2.');
  return { ...lists, settings, costs, periods: options };
}

async function update(name: string, options: UpdateOptions, session: Session): Promise<ExitCode> {
  checkInput({ op: 'get_policy', name });
  const given = new ApproverArguments(new ClientArguments(options, session, 'operator'));
  const edit = await editOf(options, given);
  const limits = { timeoutMs: options.timeoutMs };
  return withWrite(
    options,
    session,
    async (swarm) => {
      const keys = await keyEditOf(swarm, name, options, given, limits);
      const policy = await updatePolicy(swarm.tickets, name, { ...edit, keys }, limits, async (before, after) => {
        for (const warning of tierWarnings(after)) session.output.warning(warning);
        await reviewKeys(swarm, { before, after }, given, options, session.output);
        const condition = { ...limits, ifVersion: before.version, replace: true };
        await refuseSecondVariant(
          swarm,
          ({ tickets }) => tickets.setPolicy(after, condition),
          given.clients.me,
          options.timeoutMs,
        );
      });
      // With `--out`, a write ends the command before this point.
      if (options.out !== undefined)
        throw new CliError(
          EXIT.no,
          'UNCHANGED',
          `the policy ${name} already has these settings, so no file was written.`,
        );
      return printPolicy(swarm, policy, session);
    },
    'operator',
  );
}
