import { type Approver, type PolicyTerms } from '@concordat/client';
import { RULES } from '@concordat/shared-state';
import { EXIT, renderTable, usageError, type ExitCode } from '@concordat/tooling';
import { type Command, InvalidArgumentError } from 'commander';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';
import {
  keyOption,
  operatorOptions,
  stateOptions,
  type StateOptions,
  withSwarm,
  withWrite,
} from '../../state/connection';
import { count, readSaved, sourceName } from '../../state/user-input';
import { checkInput, jsonOf, lifeTime, partyOf } from '../../ticket/user-input';
import { policyText, ruleText } from '../../ticket/text';

interface PolicyFlags {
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

type SetOptions = StateOptions & PolicyFlags;

interface ShowOptions extends StateOptions {
  readonly at?: number;
}

const FLAGS: readonly (keyof PolicyFlags)[] = [
  ...(['kind', 'requester', 'approver', 'executor', 'rule'] as const),
  ...(['budget', 'exclusive', 'life', 'unsureAfter', 'haltAfter'] as const),
];
const POLICY_BYTES_MAX = 1024 * 1024;

const HELP = `\nA party is a client id, a key file, or "me" for your own key. Repeat a flag for each kind or party.\nThis command replaces the whole policy, so omitted settings return to their defaults.\nTo set weights or caps, use a JSON file in the format of \`concordat ticket policy show --json\`.`;

const each = (text: string, earlier: readonly string[] = []): readonly string[] => [...earlier, text];

function ruleOf(text: string): PolicyTerms['rule'] {
  const rule = /^\d+$/.test(text) ? Number(text) : RULES.find((word) => word === text);
  if (rule === undefined)
    throw new InvalidArgumentError(`It must be a number of approvals, or one of ${RULES.join(', ')}.`);
  return rule;
}

/** Registers `concordat ticket policy set`, `list` and `show`. */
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
    .option('--kind <kind>', 'a kind of ticket that the policy covers (default: the name of the policy)', each)
    .option('--requester <party>', 'a party that may request tickets, or "anybody" (default: me)', each)
    .option('--approver <[name=]party>', 'a party that votes on tickets, with an optional display name', each)
    .option('--executor <party>', 'a party that may execute granted tickets (default: me)', each)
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
    .addHelpText('after', HELP);
  operatorOptions(keyOption(setting)).action(
    session.action((text: string, options: SetOptions) => set(text, options, session)),
  );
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

/** Builds a policy from the command-line flags. Throws a CliError if the flags are invalid. */
function termsOf(name: string, options: SetOptions, session: Session): object {
  const { kind: kinds = [name], requester = ['me'], approver = [], executor = ['me'], rule } = options;
  if (approver.length === 0 && rule !== 0)
    throw usageError('specify an --approver, or pass --rule 0 if tickets need no approval.');
  if (requester.includes('anybody') && requester.length > 1)
    throw usageError('--requester anybody cannot be combined with other requesters.');
  const parties = (texts: readonly string[], flag: string): string[] =>
    texts.map((text) => partyOf(text, flag, options, session));
  const approvers = approver.map((text): Approver => {
    const at = text.indexOf('=');
    const id = partyOf(text.slice(at + 1), '--approver', options, session);
    return at < 0 ? { id } : { id, name: text.slice(0, at) };
  });
  const requesters = requester.includes('anybody') ? 'anybody' : parties(requester, '--requester');
  const { budget, exclusive, life, unsureAfter, haltAfter } = options;
  return {
    ...{ name, kinds, requesters, approvers, executors: parties(executor, '--executor'), rule: rule ?? 'majority' },
    ...{ budget, exclusive, life_ms: life, settle_ms: unsureAfter, halt_after: haltAfter },
  };
}

async function readTerms(file: string): Promise<object> {
  const terms = jsonOf(await readSaved(file, POLICY_BYTES_MAX), sourceName(file));
  if (typeof terms !== 'object' || terms === null || Array.isArray(terms))
    throw usageError(`${sourceName(file)} must contain one policy, as a JSON object.`);
  return terms;
}

async function set(text: string, options: SetOptions, session: Session): Promise<ExitCode> {
  const hasFlags = FLAGS.some((flag) => options[flag] !== undefined);
  const terms = hasFlags ? termsOf(text, options, session) : await readTerms(text);
  checkInput({ ...terms, version: undefined, op: 'set_policy' });
  const policy = await withWrite(
    options,
    session,
    ({ tickets }) => tickets.setPolicy(terms as PolicyTerms, { timeoutMs: options.timeoutMs }),
    'operator',
  );
  session.output.result(policy, () => policyText(policy));
  return EXIT.done;
}

async function list(options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const policies = await withSwarm(options, session, ({ tickets }) => tickets.policies({ timeoutMs }));
  const rows = policies.map((policy) => {
    const { name, version, kinds, approvers, budget } = policy;
    return [name, version, kinds, approvers.length, ruleText(policy), budget];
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
  const policy = await withSwarm(options, session, ({ tickets }) => tickets.policy(name, { version, timeoutMs }));
  session.output.result(policy, () => policyText(policy));
  return EXIT.done;
}
