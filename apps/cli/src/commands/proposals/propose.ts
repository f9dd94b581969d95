import { ANSWER_MS, TIMEOUT_MS } from '@concordat/api';
import { CLIENT_CATEGORIES, PRIORITIES, type Priority } from '@concordat/protocol';
import { EXIT, renderFields, type ExitCode } from '@concordat/tooling';
import { Option, type Command } from 'commander';
import { jsonOrText, subjectToken } from '../../arguments/options';
import { timeoutOption } from '../../arguments/time-option';
import { NoMemberError } from '../../contexts/member-failover';
import { genesisOption } from '../../discovery/parts';
import { apiOf } from '../../member-api';
import { checkOutput } from '../../output/output-file';
import { serverOption, type Session } from '../../session';
import { describeProposal, writeCertificate } from './proposal-text';
import { trustedGenesis, unverifiedOption, verifiedDecision, type VerifyingOptions } from './verified-proposals';

interface ProposeOptions extends VerifyingOptions {
  readonly category?: (typeof CLIENT_CATEGORIES)[number];
  readonly priority?: Priority;
  readonly proposer?: string;
  readonly timeoutMs?: number;
  readonly wait?: boolean;
  readonly cert?: string;
  readonly unanimous?: boolean;
}

const waitOption = (): Option => new Option('--wait', 'wait until the proposal is decided, like `concordat decide`');

/** Registers `concordat proposal submit`. It exits with 0 if the proposal was accepted or, if it waits, decided. */
export function registerSubmit(proposal: Command, session: Session): void {
  proposalOptions(proposal.command('submit'))
    .description(
      'Submit a value for the members to order, and print its proposal id. Without --wait, the command does not wait for the decision.',
    )
    .addOption(waitOption())
    .action(session.action((value: string, options: ProposeOptions) => propose(value, options, session)));
}

/** Registers `concordat decide`, which is `proposal submit --wait`. */
export function registerDecide(program: Command, session: Session): void {
  proposalOptions(program.command('decide'))
    .description(
      'Submit a value, and wait until the members have decided its position in the log. Exits with 0 if the value was decided. This is the same as `concordat proposal submit --wait`.',
    )
    // The flag is redundant here, but accepting it lets any `proposal submit` command line work with `decide`.
    .addOption(waitOption().hideHelp())
    .action(
      session.action((value: string, options: ProposeOptions) => propose(value, { ...options, wait: true }, session)),
    );
}

const proposalOptions = (command: Command): Command =>
  command
    .argument('<value>', 'the value, as JSON; input that is not valid JSON is sent as a string')
    .addOption(new Option('--category <category>', 'category of the proposal').choices(CLIENT_CATEGORIES))
    .addOption(new Option('--priority <priority>', 'priority of the proposal').choices(PRIORITIES))
    .option('--proposer <id>', 'name to record as the proposer', subjectToken)
    .addOption(
      timeoutOption(
        'let the proposal expire unless it is ordered within this time, such as 10s',
        TIMEOUT_MS.min,
        TIMEOUT_MS.max,
      ),
    )
    .option('--unanimous', 'require approval by every member, and wait for the result')
    .option('--cert <file>', 'wait for the decision, and write its certificate to this file')
    .addOption(serverOption())
    .addOption(genesisOption())
    .addOption(unverifiedOption());

async function propose(value: string, options: ProposeOptions, session: Session): Promise<ExitCode> {
  if (options.cert !== undefined) checkOutput(options.cert);
  try {
    return await proposeThroughMember(value, options, session);
  } catch (thrown) {
    const { context } = session.target;
    const { proposer, unanimous, cert, server: _, genesis: _genesis, unverified: _unverified, ...terms } = options;
    const isOwnMemberDown =
      thrown instanceof NoMemberError && thrown.failures.some(({ code }) => code === 'OTHER_PARTY');
    // Only a member records a proposer's name, or asks all members for their approval.
    if (!isOwnMemberDown || context === undefined || proposer !== undefined || unanimous === true) throw thrown;
    const { proposeSigned } = await import('./signed-proposal');
    const wait = options.wait === true || cert !== undefined;
    const state = await proposeSigned(jsonOrText(value), { ...terms, wait }, context, session);
    if (cert !== undefined) writeCertificate(cert, state, session.output);
    session.output.result(state, () => describeProposal(state, cert, true));
    return EXIT.done;
  }
}

async function proposeThroughMember(value: string, options: ProposeOptions, session: Session): Promise<ExitCode> {
  const body = {
    value: jsonOrText(value),
    ...(options.category === undefined ? {} : { category: options.category }),
    ...(options.priority === undefined ? {} : { priority: options.priority }),
    ...(options.proposer === undefined ? {} : { proposer_id: options.proposer }),
    ...(options.timeoutMs === undefined ? {} : { timeout_ms: options.timeoutMs }),
    ...(options.unanimous === true ? { require_unanimous: true } : {}),
  };
  const api = apiOf(options, session);
  // A unanimous proposal always waits for the result, because a member may reject it.
  if (options.wait !== true && options.cert === undefined && options.unanimous !== true) {
    const accepted = await api.call('propose', body, { timeoutMs: ANSWER_MS });
    session.output.result(accepted, () =>
      renderFields([
        ['proposal', accepted.proposal_id],
        ['view', accepted.current_view],
        ['leader', accepted.leader_node],
        ['quorum', accepted.quorum_required],
        ['see', session.target.commandLine('proposal', 'get', accepted.proposal_id)],
      ]),
    );
    return EXIT.done;
  }
  const genesis = trustedGenesis(options, session);
  const progress = session.output.progress('waiting for the decision');
  // Without `--timeout`, the member applies its default proposal timeout, but the CLI waits for the longest timeout
  // that the API allows. Waiting only for the default timeout would not be enough: members reject a proposal that lacks
  // unanimous approval some seconds after its timeout, and later still in larger swarms.
  const timeoutMs = (options.timeoutMs ?? TIMEOUT_MS.max) + ANSWER_MS;
  const reported = await api.decide(body, { timeoutMs }).finally(() => progress.stop());
  const state =
    genesis === undefined || reported.status !== 'decided'
      ? reported
      : await verifiedDecision(reported, body.value, genesis, options, session);
  if (options.cert !== undefined) writeCertificate(options.cert, state, session.output);
  session.output.result(state, () => describeProposal(state, options.cert, genesis !== undefined));
  return state.status === 'decided' ? EXIT.done : EXIT.no;
}
