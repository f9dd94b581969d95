import { type ClientResult, isPartyDir, isProvisionedDir, type Sponsor, withSponsor } from '@concordat/provisioning';
import { cellText, EXIT, type ExitCode, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { contextFlagOf } from '../../contexts/selection';
import { findSwarm } from '../../discovery/find-swarm';
import { knownSwarms } from '../../discovery/known-swarms';
import { type Session } from '../../session';
import { toCliError } from '../../state/connection';
import { type SponsorOptions } from './client-options';
import { summaryOf } from './party-summary';
import { SponsorContext } from './sponsor-context';

/** The client that a command line names. */
export interface NamedClient {
  readonly sponsor: Sponsor;
  readonly dir: string;
  readonly name: string;
  readonly fullName: string;
  /** The arguments with which a suggested command selects the same swarm, at the same addresses. */
  readonly selector: readonly string[];
}

/** The result of a command. All fields except `lines` and `exitCode` are printed with `--json`. */
export interface Report extends ClientResult {
  readonly lines: readonly string[];
  readonly exitCode?: ExitCode;
  readonly context?: string;
  /** The client's full name, if the command line may have its id. */
  readonly client?: string;
  readonly key?: string;
  readonly changed?: boolean;
}

/** Splits `party/name`. The party is optional. */
export function splitName(text: string): { readonly party: string | undefined; readonly name: string } {
  const slash = text.indexOf('/');
  return { party: slash < 0 ? undefined : text.slice(0, slash), name: text.slice(slash + 1) };
}

async function dirOf(
  { dir, swarm: selector }: SponsorOptions,
  context: SponsorContext,
  session: Session,
): Promise<string> {
  if (dir !== undefined) return dir;
  if (selector === undefined && (isPartyDir('.') || isProvisionedDir('.'))) return '.';
  // A revocation that is typed in the wrong directory must not succeed in an unrelated swarm.
  const known = (await knownSwarms(session.env)).filter(({ isHere }) => isHere || selector !== undefined);
  const swarm = await findSwarm({ selector, addresses: [], main: 'folder' }, known);
  const found = swarm?.folder ?? context.provisionedDir();
  if (found !== undefined) return found;
  throw usageError('this directory contains no party and no swarm: pass --dir, or --swarm for a local swarm.');
}

/** Runs a command for one client, and prints its result once the running services have applied it. */
export async function runForClient(
  text: string,
  command: Command,
  session: Session,
  work: (client: NamedClient) => Promise<Report>,
): Promise<ExitCode> {
  const { output } = session;
  const { party, name } = splitName(text);
  const options = command.opts<SponsorOptions>();
  const context = new SponsorContext(command, session);
  const dir = await dirOf(options, context, session);
  const contextName = contextFlagOf(command);
  const selector = [
    ...(dir === '.' ? [] : ['--dir', dir]),
    ...(contextName === undefined ? [] : ['--context', contextName]),
    ...Object.entries(options.member ?? {}).flatMap(([node, url]) => ['--member', `${node}=${url}`]),
  ];
  const {
    lines,
    exitCode = EXIT.done,
    ...value
  } = await withSponsor({ ...options, dir, party, routeTo: context.routeTo }, async (sponsor) => {
    context.check(sponsor.genesis, dir);
    const fullName = `${sponsor.party}/${name}`;
    const report = await work({ sponsor, dir, name, fullName, selector });
    const summary = output.json && sponsor.folder !== undefined ? summaryOf(sponsor.folder) : {};
    return { ...summary, party: sponsor.party, client: fullName, ...report };
  }).catch((thrown: unknown) => {
    throw toCliError(thrown);
  });
  if (value.deferred !== undefined)
    output.warning(
      `the change applies only locally, at ${value.party}, until that member can order it with a quorum. The swarm has not confirmed it: ${cellText(value.deferred)}`,
    );
  output.result(value, () => lines.join('\n'));
  return exitCode;
}
