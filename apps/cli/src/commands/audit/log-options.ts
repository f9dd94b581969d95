import { type HttpApi, readChain, readGenesisFile, type SwarmContext } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { httpUrl } from '../../arguments/options';
import { genesisOption, PartOption } from '../../discovery/parts';
import { type LogTrust } from '../../log/check-log';
import { headOfExport } from '../../log/open-log';
import { askWitnesses, newestEpochs, witnessesIn } from '../../log/witnesses';
import { apiAt } from '../../member-api';
import { type Session } from '../../session';
import { type PartialOptions } from '../../output/partial-result';

/** The options of commands that read and verify the audit log. */
export interface LogOptions extends PartialOptions {
  readonly server?: string;
  readonly genesis: string;
  readonly epochs?: string;
  readonly earlier?: string;
  readonly witness?: readonly string[];
}

/** Adds a subcommand that calls the memory logger. */
export const loggerCommand = (parent: Command, name: string, description: string): Command =>
  parent
    .command(name)
    .description(description)
    .addOption(new PartOption('memory-logger', '--server <url>', 'URL of the memory logger'));

/** Adds a subcommand with the options that `loggerOf` and `trustOf` read. */
export const verifyingCommand = (parent: Command, name: string, description: string): Command =>
  loggerCommand(parent, name, description)
    .addOption(genesisOption())
    .option(
      '--epochs <file>',
      'current epoch chain, as written by `concordat audit epochs --out` (default: that of the witnesses)',
    )
    .addOption(
      new Option(
        '--witness <url>',
        'URL of a member that confirms the size and root hash of the log; repeat for at least f + 1 members',
      ).argParser((url: string, all: readonly string[] | undefined) => [...(all ?? []), httpUrl(url)]),
    );

/** Returns a client for the memory logger. */
export const loggerOf = ({ server }: LogOptions, session: Session): HttpApi =>
  apiAt(server ?? session.target.address('memory-logger'), session);

/** Creates one API client per distinct URL, so that a member that is listed twice counts once. */
const apisOf = (urls: readonly string[], session: Session): HttpApi[] =>
  [...new Set(urls)].map((url) => apiAt(url, session));

/** Collects what a log is verified against. Call it before fetching the log, which is then at least as new. */
export async function trustOf(options: LogOptions, session: Session, context?: SwarmContext): Promise<LogTrust> {
  const genesis = readGenesisFile(options.genesis);
  const listed = options.witness ?? (context && witnessesIn(context, genesis.table.f));
  const epochs = listed && (await newestEpochs(apisOf(listed, session), genesis));
  const urls = options.witness ?? (context && witnessesIn(context, genesis.table.f, epochs?.newest.table));
  const members = urls && apisOf(urls, session);
  const ask = members && (() => askWitnesses(members, epochs?.newest.f ?? genesis.table.f));
  return {
    genesis,
    across: options.epochs === undefined ? { ...(epochs && { epochs }) } : { chain: readChain(options.epochs) },
    witnessed: await ask?.(),
    askAgain: ask,
    earlier: options.earlier === undefined ? undefined : await headOfExport(options.earlier),
  };
}
