import { type AnswerOf } from '@concordat/api';
import { oldestEpochOf } from '@concordat/client/internal';
import { DAY_MS } from '@concordat/protocol';
import {
  EXIT,
  fetchEpochs,
  readBallot,
  readChain,
  readGenesisFile,
  readMemberKey,
  usageError,
  type ExitCode,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { castVote } from '../../ballots/cast-vote';
import { checkRecord, refusedBallot } from '../../ballots/check-record';
import { waitForBallot } from '../../ballots/wait-for-ballot';
import { exitCodeFor, type VerificationData, verifyFetchingMissing } from '../../verification/verification';
import { maxEpochAgeOption, proposalIdText } from '../../arguments/options';
import { timeoutOption } from '../../arguments/time-option';
import { apiOf } from '../../member-api';
import { writeOutput } from '../../output/output-file';
import { serverOption, type ServerOptions, type Session } from '../../session';
import { KEY_SETTING } from '../../state/client-key';
import { registerBallotOpen } from './ballot-open';
import { describeBallot, describeBallots, describeResult } from './ballot-text';

interface WaitOptions extends ServerOptions {
  readonly genesis: string;
  readonly timeoutMs: number;
}

interface CastOptions extends WaitOptions {
  readonly key?: string;
  readonly open?: boolean;
  readonly reason?: string;
}

interface VerifyOptions extends ServerOptions {
  readonly genesis: string;
  readonly epochs?: string;
  readonly maxEpochAge: number;
}

const waiting = (command: Command, timeoutMs: number): Command =>
  command
    .addOption(genesisOption())
    .addOption(timeoutOption('maximum time to wait', 0, 30 * DAY_MS, timeoutMs))
    .addOption(serverOption());

/** Registers `concordat ballot` and its subcommands `open`, `list`, `cast`, `tally` and `verify`. */
export function registerBallot(program: Command, session: Session): void {
  const ballot = program
    .command('ballot')
    .description(
      'Let a group of voters choose among options. In a secret ballot only the totals are decrypted. In an open ballot every vote is public.',
    );
  registerBallotOpen(ballot, session);
  ballot
    .command('list')
    .description('List the ballots that the swarm still stores.')
    .addOption(serverOption())
    .action(
      session.action(async (options: ServerOptions) => {
        const { ballots: all } = await apiOf(options, session).call('list_ballots');
        session.output.result(all, () => describeBallots(all));
        return EXIT.done;
      }),
    );
  waiting(
    ballot
      .command('cast')
      .description(
        'Vote in a ballot with your own key. In a secret ballot, first waits until the members have generated the encryption key.',
      ),
    120_000,
  )
    .argument('<id>', 'ballot id', proposalIdText)
    .argument('<choice>', "one of the ballot's choices")
    .option(
      '--key <file>',
      "private key file of one of the ballot's voters (default: CONCORDAT_KEY_FILE, or the context's key)",
    )
    .option('--open', 'confirm that your vote may be public; required in an open ballot')
    .option('--reason <text>', 'reason for your vote (open ballots only)')
    .action(session.action((id: string, choice: string, options: CastOptions) => cast(id, choice, options, session)));
  waiting(
    ballot.command('tally').description('Wait until a ballot is counted, then verify and show the result.'),
    60_000,
  )
    .argument('<id>', 'ballot id', proposalIdText)
    .option('--out <file>', 'write the ballot record to this file, for `concordat ballot verify`')
    .action(
      session.action((id: string, options: WaitOptions & { readonly out?: string }) => tally(id, options, session)),
    );
  ballot
    .command('verify')
    .description('Verify a ballot record offline, against a trusted genesis.')
    .argument('<file>', 'ballot record, as written by `concordat ballot tally --out`')
    .addOption(genesisOption())
    .option(
      '--epochs <file>',
      'epoch chain, as written by `concordat audit epochs --out`; needed for a ballot after epoch 0',
    )
    .addOption(maxEpochAgeOption())
    .addOption(serverOption('member from which to fetch the epoch chain, if it is needed and --epochs is omitted'))
    .action(
      session.action(async (file: string, { genesis: path, epochs, maxEpochAge, ...options }: VerifyOptions) => {
        const across = { maxEpochAge, ...(epochs === undefined ? {} : { chain: readChain(epochs) }) };
        const [text, genesis] = [readBallot(file), readGenesisFile(path)];
        const verify = (by: VerificationData): BallotVerdict => checkRecord(text, genesis, by.across);
        return printRecordVerdict(
          await verifyFetchingMissing(verify, { across }, () => apiOf(options, session), genesis),
          session,
        );
      }),
    );
}

type BallotVerdict = ReturnType<typeof checkRecord>;

/** Prints the result of verifying a ballot record, and returns the matching exit code. */
export function printRecordVerdict(verdict: BallotVerdict, { output }: Session): ExitCode {
  output.result(verdict, () => describeResult(verdict));
  return exitCodeFor(verdict);
}

async function cast(
  id: string,
  choice: string,
  { key, timeoutMs, open = false, reason = '', ...options }: CastOptions,
  session: Session,
): Promise<ExitCode> {
  const keyFile = key ?? session.setting(KEY_SETTING);
  if (keyFile === undefined) throw usageError("no signing key: pass a voter's key with --key.");
  const voting = {
    genesis: readGenesisFile(options.genesis),
    key: readMemberKey(keyFile),
    choice,
    reason,
    mayBeSeen: open,
  };
  const api = apiOf(options, session);
  const progress = session.output.progress('fetching the ballot');
  try {
    const state = await waitForBallot(api, id, ({ status }) => status !== 'key_being_made', {
      timeoutMs,
      onState: () => progress.update('the members are generating the encryption key'),
    });
    const after = await castVote(api, state, voting);
    // Print the ballot's state but not the choice, because a secret vote must stay private.
    session.output.result(after, () => describeBallot(after, session.target));
    return EXIT.done;
  } finally {
    progress.stop();
  }
}

async function tally(
  id: string,
  { out, timeoutMs, ...options }: WaitOptions & { readonly out?: string },
  session: Session,
): Promise<ExitCode> {
  const genesis = readGenesisFile(options.genesis);
  const api = apiOf(options, session);
  const progress = session.output.progress('waiting for the result');
  const onState = ({ cast: votes, voters }: AnswerOf<'get_ballot'>): void =>
    progress.update(`${votes} of ${voters} have voted`);
  const isReady = ({ status }: AnswerOf<'get_ballot'>): boolean => status === 'tallied';
  await waitForBallot(api, id, isReady, { timeoutMs, onState }).finally(() => progress.stop());
  const fetched = await api.call('get_ballot_record', { ballot: id });
  const epochs = await fetchEpochs(api, genesis, { since: oldestEpochOf(fetched) });
  const record = JSON.stringify(fetched, undefined, 2);
  const verdict = checkRecord(record, genesis, { epochs });
  if (!verdict.holds) throw refusedBallot(id, verdict.reason);
  if (verdict.ballot !== id) throw refusedBallot(id, `the member returned ballot ${verdict.ballot} instead`);
  if (out !== undefined) writeOutput(out, `${record}\n`, { output: session.output });
  session.output.result(verdict, () => describeResult(verdict));
  return EXIT.done;
}
