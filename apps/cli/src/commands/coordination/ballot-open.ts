import {
  BALLOT_DURATION_MAX_MS,
  BALLOT_RULES,
  THRESHOLD_PERCENT_MIN,
  VOTER_NAME_LENGTH_MAX,
  VOTER_TAGS,
} from '@concordat/ballots';
import { notJsonMessage } from '@concordat/protocol';
import { EXIT, readText, usageError, type ExitCode } from '@concordat/tooling';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { duration } from '../../arguments/duration';
import { integer, repeated } from '../../arguments/options';
import { TimeOption } from '../../arguments/time-option';
import { ClientArguments, isFullName } from '../../clients/client-arguments';
import { apiOf } from '../../member-api';
import { type Session } from '../../session';
import { stateOptions, type StateOptions } from '../../state/connection';
import { describeBallot } from './ballot-text';

interface Cap {
  readonly tag: (typeof VOTER_TAGS)[number];
  readonly percent: number;
}

interface OpenOptions extends StateOptions {
  readonly choice: readonly string[];
  readonly voter: readonly string[];
  readonly voters?: string;
  readonly durationMs: number;
  readonly open?: boolean;
  readonly rule?: (typeof BALLOT_RULES)[number];
  readonly thresholdPercent?: number;
  readonly turnoutPercent?: number;
  readonly cap: readonly Cap[];
}

const percent = integer(1, 100);

/** Parses one `--cap` value, such as `provider=30`, and appends it to the earlier ones. */
function capOf(text: string, earlier: readonly Cap[]): readonly Cap[] {
  const [named, share = ''] = text.split('=');
  const tag = VOTER_TAGS.find((each) => each === named);
  if (tag === undefined)
    throw new InvalidArgumentError(`It must be TAG=PERCENT, where TAG is one of ${VOTER_TAGS.join(', ')}.`);
  return [...earlier, { tag, percent: percent(share) }];
}

/** Registers `concordat ballot open`. */
export function registerBallotOpen(ballot: Command, session: Session): void {
  const command = ballot
    .command('open')
    .description(
      'Open a ballot: a question on which the listed voters choose an option. The ballot is secret unless you pass --open.',
    )
    .argument('<question>', 'the question to vote on')
    .option(
      '--choice <text>',
      'an option that voters can choose; repeat for each option (default: approve, reject, abstain)',
      repeated,
      [],
    )
    .option(
      '--voter <key>',
      'party/name of a voter, or its public key as printed by `concordat setup key`; repeat for each voter',
      repeated,
      [],
    )
    .option(
      '--voters <file>',
      'file of voters: one party/name or public key per line, or a JSON list with optional names, weights and tags',
    )
    .addOption(
      new TimeOption(
        '--duration <time>',
        'time until the ballot closes; it closes earlier if all voters have voted',
        'durationMs',
      )
        .argParser(duration(1_000, BALLOT_DURATION_MAX_MS))
        .default(3_600_000, '1h'),
    )
    .option('--open', 'make all votes and their reasons public')
    .addOption(
      new Option('--rule <rule>', 'rule that determines the winner (default: the choice with the most votes)').choices(
        BALLOT_RULES,
      ),
    )
    .option(
      '--threshold-percent <percent>',
      'for --rule weighted: percentage of the total voter weight that a choice needs to win',
      integer(THRESHOLD_PERCENT_MIN, 100),
    )
    .option(
      '--turnout-percent <percent>',
      'minimum percentage of the total voter weight that must vote for the ballot to have an outcome',
      percent,
    )
    .option(
      '--cap <tag=percent>',
      'limit voters with the same value of this tag to a percentage of the total weight, such as provider=30; repeat for more tags',
      capOf,
      [],
    );
  stateOptions(command).action(
    session.action((question: string, options: OpenOptions) => open(question, options, session)),
  );
}

/**
 * Reads the voters from a file that contains either a JSON list or one key per line. Throws a CliError if the file is
 * unreadable or its JSON is invalid.
 */
function votersIn(file: string): readonly unknown[] {
  const text = readText(file, 'list of voters');
  if (!text.trimStart().startsWith('[')) return text.split(/\s+/).filter(Boolean);
  try {
    return JSON.parse(text) as readonly unknown[];
  } catch (thrown) {
    throw usageError(`the list of voters ${file} is ${notJsonMessage(text)}.`, { cause: thrown });
  }
}

/** Replaces the name of an admitted client by its public key. The member validates everything else. */
async function withKey(voter: unknown, clients: ClientArguments): Promise<unknown> {
  const fields = typeof voter === 'string' ? { key: voter } : (voter as { readonly key?: unknown } | null);
  const name = fields?.key;
  if (typeof name !== 'string' || !isFullName(name)) return voter;
  const { key } = await clients.named(name, 'grant');
  return { ...(name.length <= VOTER_NAME_LENGTH_MAX && { name }), ...fields, key };
}

async function open(question: string, options: OpenOptions, session: Session): Promise<ExitCode> {
  const { choice, voter, voters, cap } = options;
  const clients = new ClientArguments(options, session);
  const electorate: unknown[] = [];
  for (const each of [...voter, ...(voters === undefined ? [] : votersIn(voters))])
    electorate.push(await withKey(each, clients));
  if (electorate.length === 0) throw usageError('specify the voters with --voter or --voters.');
  const state = await apiOf(options, session).call('open_ballot', {
    question,
    voters: electorate,
    duration_ms: options.durationMs,
    // Fields that are undefined are omitted from the request.
    choices: choice.length === 0 ? undefined : choice,
    secrecy: options.open ? 'open' : undefined,
    rule: options.rule,
    threshold_percent: options.thresholdPercent,
    turnout_percent: options.turnoutPercent,
    caps: cap.length === 0 ? undefined : cap,
  });
  session.output.result(state, () => describeBallot(state, session.target));
  return EXIT.done;
}
