import { BALLOT_DURATION_MAX_MS, BALLOT_RULES, THRESHOLD_PERCENT_MIN, VOTER_TAGS } from '@concordat/ballots';
import { notJsonMessage } from '@concordat/protocol';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { EXIT, usageError, type ExitCode } from '../errors';
import { readText } from '../input-file';
import { integer } from '../options';
import { apiOf, serverOption, type ServerOptions, type Session } from '../session';
import { describeBallot } from './ballot-text';

interface Cap {
  readonly tag: (typeof VOTER_TAGS)[number];
  readonly percent: number;
}

interface OpenOptions extends ServerOptions {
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

const several = (text: string, earlier: readonly string[]): readonly string[] => [...earlier, text];
const percent = integer(1, 100);

/** Parser of `provider=30`, once for each tag. */
function capOf(text: string, earlier: readonly Cap[]): readonly Cap[] {
  const [named, share = ''] = text.split('=');
  const tag = VOTER_TAGS.find((each) => each === named);
  if (tag === undefined)
    throw new InvalidArgumentError(`It must be TAG=PERCENT, with a tag of ${VOTER_TAGS.join(', ')}.`);
  return [...earlier, { tag, percent: percent(share) }];
}

/** Adds `concordat ballot open`. */
export function registerBallotOpen(ballot: Command, session: Session): void {
  ballot
    .command('open')
    .description('ask a question')
    .argument('<question>', 'what is asked')
    .option('--choice <text>', 'what can be chosen; repeat for each (default: approve, reject, abstain)', several, [])
    .option(
      '--voter <key>',
      'public key of somebody who may vote, as `concordat key` prints it; repeat for more',
      several,
      [],
    )
    .option('--voters <file>', 'more such keys, one a line; or a JSON list, with names, weights and tags if you like')
    .option(
      '--duration-ms <ms>',
      'closes then, or when all have voted',
      integer(1_000, BALLOT_DURATION_MAX_MS),
      3_600_000,
    )
    .option('--open', 'everybody sees who votes how, and why')
    .addOption(
      new Option('--rule <rule>', 'what wins (default: more votes than any other choice)').choices(BALLOT_RULES),
    )
    .option(
      '--threshold-percent <percent>',
      'with the rule weighted: how much of the weight of all voters',
      integer(THRESHOLD_PERCENT_MIN, 100),
    )
    .option('--turnout-percent <percent>', 'nothing is decided unless voters of so much weight take part', percent)
    .option('--cap <tag=percent>', 'most that voters with the same tag count together; repeat for more tags', capOf, [])
    .addOption(serverOption())
    .action(session.action((question: string, options: OpenOptions) => open(question, options, session)));
}

/** Who stands in a file: a JSON list as it is, else a key a line. Throws a CliError. */
function votersIn(file: string): readonly unknown[] {
  const text = readText(file, 'list of voters');
  if (!text.trimStart().startsWith('[')) return text.split(/\s+/).filter(Boolean);
  try {
    return JSON.parse(text) as readonly unknown[];
  } catch (thrown) {
    throw usageError(`the list of voters ${file} is ${notJsonMessage(text)}.`, { cause: thrown });
  }
}

async function open(question: string, options: OpenOptions, session: Session): Promise<ExitCode> {
  const { choice, voter, voters, cap } = options;
  const electorate = [...voter, ...(voters === undefined ? [] : votersIn(voters))];
  if (electorate.length === 0) throw usageError('name who may vote, with --voter or --voters.');
  const state = await apiOf(options, session).call('open_ballot', {
    question,
    voters: electorate,
    duration_ms: options.durationMs,
    // What is undefined is not sent.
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
