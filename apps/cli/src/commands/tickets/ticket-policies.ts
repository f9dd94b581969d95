import { type Policy, type PolicyTerms } from '@concordat/client';
import { keysOf, policyWithDefaults, RULES } from '@concordat/shared-state';
import { EXIT, renderTable, usageError, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { integer, repeated } from '../../arguments/options';
import { refuseSecondVariant } from '../../changes/personal-changes';
import { type Session } from '../../session';
import {
  keyOption,
  operatorOptions,
  stateOptions,
  type StateOptions,
  withRead,
  withWrite,
} from '../../state/connection';
import { count } from '../../state/user-input';
import { COST_FLAGS, costEditOf, type CostFlags, costOptions, tierWarnings } from '../../ticket/cost-flags';
import { checkInput, lifeTime, withoutUndefined } from '../../ticket/user-input';
import { ApproverArguments, KEYS_HELP } from '../../ticket/approver-arguments';
import { mergedApprover, withEarlierIds } from '../../ticket/approver-edit';
import { reviewKeys } from '../../ticket/key-review';
import { PERIOD_FLAGS, type PeriodFlags, periodOptions, withPeriods } from '../../ticket/period-flags';
import { readTerms, ruleOf } from '../../ticket/policy-input';
import { existingPolicy, type PolicySwarm, printPolicy, warnOfUnmetRules } from '../../ticket/policy-reads';
import { policyDifferences, ruleTexts } from '../../ticket/policy-text';
import { refuseWeakening } from '../../ticket/weakening-flags';
import { CLIENT_FORMS, ClientArguments } from '../../clients/client-arguments';
import { namesIn } from '../../clients/shown-names';
import { registerPolicyUpdate } from './ticket-policy-update';

interface PolicyFlags extends CostFlags, PeriodFlags {
  readonly kind?: readonly string[];
  readonly requester?: readonly string[];
  readonly approver?: readonly string[];
  readonly executor?: readonly string[];
  readonly rule?: PolicyTerms['rule'];
  readonly budget?: string;
  readonly exclusive?: boolean;
  readonly life?: number;
  readonly unsureAfter?: number;
  readonly haltAfter?: number;
}

interface SetOptions extends StateOptions, PolicyFlags {
  readonly replace?: boolean;
}

interface ShowOptions extends StateOptions {
  readonly at?: number;
}

const FLAGS: readonly (keyof PolicyFlags)[] = [
  ...(['kind', 'requester', 'approver', 'executor', 'rule'] as const),
  ...(['budget', 'exclusive', 'life', 'unsureAfter', 'haltAfter'] as const),
  ...COST_FLAGS,
  ...PERIOD_FLAGS,
];

const HELP = `\nA client is ${CLIENT_FORMS}. Repeat a flag for each kind or client.\n${KEYS_HELP}\nOmitted settings return to their defaults. If that would weaken an existing policy, the command fails. \`concordat ticket policy update\` keeps them.\nTo set weights or caps, use a JSON file in the format of \`concordat ticket policy show --json\`.`;

/** Registers `concordat ticket policy set`, `update`, `list` and `show`. */
export function registerTicketPolicies(ticket: Command, session: Session): void {
  const policy = ticket
    .command('policy')
    .description(
      'Set and show policies, which specify the clients that may request, approve and execute each kind of ticket.',
    );
  const setting = policy
    .command('set')
    .description("Create or replace a policy, from a JSON file or from flags. Requires an operator's key.")
    .argument('<file|name>', 'a JSON file, or - for standard input; if any policy flag is used, the name of the policy')
    .option('--kind <kind>', 'a kind of ticket that the policy covers (default: the name of the policy)', repeated)
    .option('--requester <client>', 'a client that may request tickets, or "anybody" (default: me)', repeated)
    .option('--approver <[label=]client>', 'a client that votes on tickets, with an optional label', repeated)
    .option('--executor <client>', 'a client that may execute granted tickets (default: me)', repeated)
    .option(
      '--rule <rule>',
      `required approvals: a number, or one of ${RULES.join(', ')}; 0 means that no approval is required (default: majority)`,
      ruleOf,
    )
    .option('--budget <name>', 'budget to which the tickets are charged')
    .option('--exclusive', 'require a --resource in each ticket, and run only one ticket per resource at a time')
    .option('--life <time>', 'time after which a ticket expires if it has not started (default: 1h)', lifeTime)
    .option(
      '--unsure-after <time>',
      'time after which a started ticket becomes unsure if no outcome is recorded (default: 10m)',
      lifeTime,
    )
    .option(
      '--halt-after <n>',
      'halt all tickets of a kind after this many of them have failed in a row (default: never)',
      count,
    )
    .option('--replace', 'replace an existing policy even if an omitted setting weakens it')
    .addHelpText('after', HELP);
  operatorOptions(keyOption(costOptions(periodOptions(setting, { hasDefaults: true })))).action(
    session.action((text: string, options: SetOptions) => set(text, options, session)),
  );
  registerPolicyUpdate(policy, session);
  stateOptions(policy.command('list'))
    .description('List the newest version of each policy.')
    .action(session.action((options: StateOptions) => list(options, session)));
  const showing = policy
    .command('show')
    .description('Show a policy. With --json, the output is valid input for `concordat ticket policy set`.')
    .argument('<name>', 'name of the policy')
    .option('--at <version>', 'show this version instead of the newest', integer(1, Number.MAX_SAFE_INTEGER));
  stateOptions(showing).action(session.action((name: string, options: ShowOptions) => show(name, options, session)));
}

/** Returns the terms that the flags specify. Rejects with a CliError if the flags are invalid. */
async function termsOf(name: string, options: PolicyFlags, keys: ApproverArguments): Promise<object> {
  const { clients } = keys;
  const { kind: kinds, requester, approver, executor, rule, budget, exclusive, life, unsureAfter, haltAfter } = options;
  if (approver === undefined && rule !== 0)
    throw usageError(
      'specify an --approver, or pass --rule 0 if tickets need no approval. To change single settings, use `concordat ticket policy update`.',
    );
  const isOpen = requester?.includes('anybody') === true;
  if (isOpen && requester.length > 1) throw usageError('--requester anybody cannot be combined with other requesters.');
  return withoutUndefined({
    requesters: isOpen ? 'anybody' : requester && (await clients.ids(requester, '--requester', 'grant')),
    approvers: approver && (await keys.approvers(approver, '--approver')),
    executors: executor && (await clients.ids(executor, '--executor', 'grant')),
    ...{ name, kinds, rule, budget, exclusive, life_ms: life, settle_ms: unsureAfter, halt_after: haltAfter },
    ...costEditOf(options),
    ...withPeriods({}, options),
  });
}

/** Returns the terms that omitted flags stand for. The user's key is read only if one of them needs it. */
function flagDefaults(name: string, options: SetOptions, clients: ClientArguments): PolicyTerms {
  const me = options.requester === undefined || options.executor === undefined ? [clients.ownId()] : [];
  return { name, kinds: [name], requesters: me, approvers: [], executors: me, rule: 'majority' };
}

/** Warns of each change to an existing policy that results from an omitted setting. */
async function warnOfResets(
  swarm: PolicySwarm,
  terms: PolicyTerms,
  given: object,
  before: Policy | undefined,
  { output }: Session,
): Promise<void> {
  if (before === undefined) return;
  const after = policyWithDefaults(terms, before.version);
  // A flag cannot state an approver's weight or tags, so they count as omitted, as do its other keys.
  const approvers = ('approvers' in given ? after : before).approvers.map((approver) =>
    mergedApprover(
      before.approvers.filter(({ id }) => id === approver.id),
      { ...approver, keys: keysOf(approver) },
    ),
  );
  const resets = policyDifferences(
    { ...before, ...given, approvers },
    after,
    await namesIn(swarm, [before, after], output),
  );
  if (resets.length > 0)
    output.warning(
      `omitted settings return to their defaults, so this command also ${resets.join('; ')}. \`concordat ticket policy update\` changes single settings, and \`concordat ticket policy show ${terms.name} --at ${before.version}\` shows the earlier ones.`,
    );
}

async function set(text: string, options: SetOptions, session: Session): Promise<ExitCode> {
  const keys = new ApproverArguments(new ClientArguments(options, session, 'operator'));
  const hasFlags = FLAGS.some((flag) => options[flag] !== undefined);
  const given = await (hasFlags ? termsOf(text, options, keys) : readTerms(text, keys));
  const terms = { ...(hasFlags && flagDefaults(text, options, keys.clients)), ...given } as PolicyTerms;
  checkInput({ ...terms, version: undefined, op: 'set_policy' });
  for (const warning of tierWarnings(terms)) session.output.warning(warning);
  return withWrite(
    options,
    session,
    async (swarm) => {
      const limits = { timeoutMs: options.timeoutMs };
      const before = await existingPolicy(swarm.tickets, terms.name, limits);
      const approvers = terms.approvers && withEarlierIds(terms.approvers, before?.approvers ?? []);
      const signed = { ...terms, ...(approvers && { approvers }) };
      if (before !== undefined && options.replace !== true) refuseWeakening(before, signed, given, hasFlags);
      await reviewKeys(swarm, { before, after: policyWithDefaults(signed, 0) }, keys, options, session.output);
      await warnOfResets(swarm, signed, given, before, session);
      const write = ({ tickets }: PolicySwarm): Promise<Policy> =>
        tickets.setPolicy(signed, { ...limits, replace: true });
      await refuseSecondVariant(swarm, write, keys.clients.me, options.timeoutMs);
      return printPolicy(swarm, await write(swarm), session);
    },
    'operator',
  );
}

async function list(options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const policies = await withRead(options, session, async (swarm) => {
    const found = await swarm.tickets.policies({ timeoutMs });
    await warnOfUnmetRules(swarm, found, { timeoutMs }, session);
    return found;
  });
  const rows = policies.map((policy) => {
    const { name, version, kinds, approvers, budget } = policy;
    return [name, version, kinds, approvers.length, ruleTexts(policy).join('; '), budget];
  });
  session.output.result({ policies }, () =>
    rows.length === 0
      ? 'no policies'
      : renderTable(['policy', 'version', 'kinds', 'approvers', 'rule', 'budget'], rows),
  );
  return EXIT.done;
}

async function show(name: string, options: ShowOptions, session: Session): Promise<ExitCode> {
  const { at: version, timeoutMs } = options;
  checkInput({ op: 'get_policy', name, version });
  return withRead(options, session, async (swarm) => {
    const policy = await swarm.tickets.policy(name, { version, timeoutMs });
    if (version === undefined) await warnOfUnmetRules(swarm, [policy], { timeoutMs }, session);
    return printPolicy(swarm, policy, session);
  });
}
