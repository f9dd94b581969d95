import { ANSWER_MS, TIMEOUT_MS } from '@concordat/api';
import { CLIENT_CATEGORIES, PRIORITIES, type Priority } from '@concordat/protocol';
import { Option, type Command } from 'commander';
import { EXIT, type ExitCode } from '../errors';
import { integer, jsonOrText, subjectToken } from '../options';
import { apiOf, serverOption, type ServerOptions, type Session } from '../session';
import { renderFields } from '../table';
import { describeProposal, writeCertificate } from './proposal-text';

interface ProposeOptions extends ServerOptions {
  readonly category?: (typeof CLIENT_CATEGORIES)[number];
  readonly priority?: Priority;
  readonly proposer?: string;
  readonly timeoutMs?: number;
  readonly wait?: boolean;
  readonly cert?: string;
  readonly unanimous?: boolean;
}

/** `concordat propose VALUE`: exit 0 when it was accepted or, with --wait or --cert, decided. */
export function registerPropose(program: Command, session: Session): void {
  program
    .command('propose')
    .description('hand in a proposal')
    .argument('<value>', 'JSON; anything else is taken as text')
    .addOption(new Option('--category <category>', 'what it is about').choices(CLIENT_CATEGORIES))
    .addOption(new Option('--priority <priority>', 'how urgent it is').choices(PRIORITIES))
    .option('--proposer <id>', 'who proposes it', subjectToken)
    .option('--timeout-ms <ms>', 'give up unless it is ordered by then', integer(TIMEOUT_MS.min, TIMEOUT_MS.max))
    .option('--unanimous', 'only if every member approves it; waits for their word')
    .option('--wait', 'wait until it is decided')
    .option('--cert <file>', 'write the certificate of the decision to a file (waits)')
    .addOption(serverOption())
    .action(session.action((value: string, options: ProposeOptions) => propose(value, options, session)));
}

async function propose(value: string, options: ProposeOptions, session: Session): Promise<ExitCode> {
  const body = {
    value: jsonOrText(value),
    ...(options.category === undefined ? {} : { category: options.category }),
    ...(options.priority === undefined ? {} : { priority: options.priority }),
    ...(options.proposer === undefined ? {} : { proposer_id: options.proposer }),
    ...(options.timeoutMs === undefined ? {} : { timeout_ms: options.timeoutMs }),
    ...(options.unanimous === true ? { require_unanimous: true } : {}),
  };
  const api = apiOf(options, session);
  // Whose approval is asked for has to be waited for: the answer may be that there is none.
  if (options.wait !== true && options.cert === undefined && options.unanimous !== true) {
    const accepted = await api.call('propose', body, { timeoutMs: ANSWER_MS });
    session.output.result(accepted, () =>
      renderFields([
        ['proposal', accepted.proposal_id],
        ['view', accepted.current_view],
        ['leader', accepted.leader_node],
        ['quorum', accepted.quorum_required],
        ['see', session.target.commandLine('get', accepted.proposal_id)],
      ]),
    );
    return EXIT.done;
  }
  const progress = session.output.progress('waiting for the decision');
  // Where all must approve, a rejection comes some seconds after the default time, the more the larger the swarm.
  const timeoutMs = (options.timeoutMs ?? TIMEOUT_MS.max) + ANSWER_MS;
  const state = await api.decide(body, { timeoutMs }).finally(() => progress.stop());
  if (options.cert !== undefined) writeCertificate(options.cert, state);
  session.output.result(state, () => describeProposal(state, options.cert));
  return state.status === 'decided' ? EXIT.done : EXIT.no;
}
