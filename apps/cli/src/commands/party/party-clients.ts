import { join } from 'node:path';
import { isId } from '@concordat/protocol';
import {
  type ClientResult,
  freeClient,
  grantClient,
  keysOfPerson,
  openAccessWarning,
  personOf,
  poolWarning,
  refreshClient,
  revokeClient,
  releaseName,
  signRequest,
  type Sponsor,
  updateClient,
  updatedTerms,
} from '@concordat/provisioning';
import {
  CONTEXT_FILE,
  EXIT,
  type ExitCode,
  readGenesisFile,
  readMemberKey,
  shellWord,
  usageError,
} from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { otherKeysWarning, revocationWarnings } from '../../clients/after-revocation';
import { type Output } from '../../output/output';
import { deleteSharedOption } from '../../arguments/delete-shared';
import { type Session } from '../../session';
import { type NamedClient, type Report, runForClient, splitName } from './client-command';
import { type SponsorOptions, sponsorOptions, type TermOptions, termOptions, updateIn } from './client-options';
import { announcePoolCut } from './first-admission';
import { warnOfMissingPorts } from './party-summary';

interface ClientOptions extends SponsorOptions, TermOptions {
  readonly out?: string;
  readonly key?: string;
  readonly request?: string;
  readonly withToken?: boolean;
  readonly withNkey?: boolean;
  readonly deleteShared?: boolean;
}

type RequestOptions = Readonly<Record<'genesis' | 'key', string>>;
type Action = (client: NamedClient, options: ClientOptions, output: Output) => Promise<Report>;

const commandsBelow =
  (parent: Command, session: Session) =>
  (name: string, action: Action, description: string): Command =>
    sponsorOptions(parent.command(name).description(description))
      .argument('<name>', "name of the client, or MEMBER/NAME in one organisation's swarm (default: the first member)")
      .action(
        session.action((text: string, options: ClientOptions, parsed: Command) =>
          runForClient(text, parsed, session, (client) => action(client, options, session.output)),
        ),
      );

/** Registers the `concordat client` commands with which a member admits and changes its own clients. */
export function registerClients(parent: Command, session: Session): void {
  const command = commandsBelow(parent, session);
  termOptions(
    command(
      'grant',
      grant,
      "Admit a client, and write its client context: a directory with the client's key and the members' addresses. Signs with the member key. The default role is proposer.",
    ),
  )
    .option('--out <dir>', 'new directory for the client context (default: its name)')
    .option('--with-token', "also issue a token for the party's member and guards, for callers that cannot sign")
    .option('--with-nkey', "also issue an nkey for the party's NATS server")
    .option('--key <file>', 'existing private key to admit and copy (default: a new key)')
    .addOption(
      new Option('--request <file>', 'output of `concordat client request`, in place of a key').conflicts('key'),
    );
  parent
    .command('request')
    .description(
      'As a client, print a signed request for the option --request of `concordat client grant` or `replace-key`. It contains no secret.',
    )
    .argument('<name>', 'your name in the swarm, as PARTY/NAME')
    .requiredOption('--genesis <file>', 'genesis of the swarm')
    .requiredOption('--key <file>', 'your private key, from `concordat setup key`')
    .action(session.action((text: string, options: RequestOptions) => request(text, options, session.output)));
  termOptions(
    command(
      'update',
      update,
      "Change a client's role, quota or expiry, and keep the rest. A client that gets a limit loses any token and nkey. Needs a quorum.",
    ),
  );
  command(
    'refresh',
    refresh,
    'Write the current genesis, addresses and certificate authorities into a client context, and keep its key. A client that has only a token also gets an admitted key.',
  )
    .option('--out <dir>', "the client's directory, or a new one to copy over it (default: its name)")
    .option('--key <file>', 'for a client that has only a token: its signing key, to admit in place of a new key');
}

/** Registers `concordat party revoke` and `free`, which need only the authority of the client's own member. */
export function registerRevocations(party: Command, session: Session): void {
  const command = commandsBelow(party, session);
  command(
    'revoke',
    revoke,
    "Reject a client context or passkey from now on, with any token and nkey, and end its connections. Signs with the member key. An approver's other devices keep working.",
  );
  command(
    'free',
    free,
    "Delete a revoked client's leases, its keys below ~ID/, and its tickets, except those that may have run or were rejected. If a new client has taken the name, pass the old client id. Needs a quorum.",
  ).addOption(deleteSharedOption());
}

async function warnIfOpen(
  { sponsor, dir }: NamedClient,
  { role = 'proposer' }: TermOptions,
  output: Output,
): Promise<void> {
  const warning = role === 'proposer' ? undefined : await openAccessWarning(sponsor, dir);
  if (warning !== undefined) output.warning(warning);
}

const argumentsOf = ({ fullName, selector }: NamedClient): string => [fullName, ...selector].map(shellWord).join(' ');

async function grant(client: NamedClient, options: ClientOptions, output: Output): Promise<Report> {
  const { sponsor, name, fullName } = client;
  const { out = name } = options;
  const limits = updateIn(options);
  const terms = limits && updatedTerms({ role: 'proposer', quota: {}, expires_at: null }, limits);
  const { withToken = false, withNkey = false } = options;
  const revoked = await releaseName(sponsor, name);
  await announcePoolCut(sponsor, 'this admission', output);
  const result = await grantClient(sponsor, { ...options, name, out, terms, withToken, withNkey });
  if (revoked !== undefined)
    output.warning(
      `this is a new client, without the policies, tickets and data of the revoked ${fullName}. To continue that client with a new key, revoke this one, and run \`concordat client replace-key ${sponsor.party}/${revoked}\`.`,
    );
  const isDeferred = result.deferred !== undefined;
  const warning = isDeferred ? undefined : await poolWarning(sponsor);
  if (warning !== undefined) output.warning(warning);
  if (sponsor.folder !== undefined) warnOfMissingPorts(sponsor.folder, output);
  await warnIfOpen(client, options, output);
  const context = join(out, CONTEXT_FILE);
  const lines = [
    `Admitted ${fullName} with the role ${terms?.role ?? 'proposer'}${isDeferred ? ', so far only locally' : ''}.`,
    ...(isDeferred && terms?.role === 'restricted'
      ? ['Its calls wait until the swarm has ordered the admission.']
      : []),
    `Give the directory ${out} to the client. Its client context is ${context}.`,
    ...(options.request === undefined ? [] : ['The client puts its private key into that directory, as key.json.']),
    `To end its access, run \`concordat party revoke ${argumentsOf(client)}\`.`,
  ];
  return { ...result, context, lines };
}

function request(text: string, { genesis, key }: RequestOptions, output: Output): ExitCode {
  const { party, name } = splitName(text);
  if (party === undefined || !isId(party)) throw usageError(`${text} does not name a party: write PARTY/NAME.`);
  const signed = signRequest(readGenesisFile(genesis), party, name, readMemberKey(key));
  output.result(signed, () => JSON.stringify(signed, undefined, 2));
  return EXIT.done;
}

async function update(client: NamedClient, options: ClientOptions, output: Output): Promise<Report> {
  const limits = updateIn(options);
  if (limits === undefined) throw usageError('nothing to change: pass --role, --quota or --expires.');
  const { id, hasLostToken } = await updateClient(client.sponsor, client.name, limits);
  await warnIfOpen(client, options, output);
  if (hasLostToken)
    output.warning(
      `the token and nkey of ${client.fullName} were revoked, because they would bypass its limits: remove them from its context with \`concordat client refresh\`.`,
    );
  return { id, lines: [`Updated ${client.fullName}.`] };
}

async function refresh(
  { sponsor, name }: NamedClient,
  { out = name, key }: ClientOptions,
  output: Output,
): Promise<Report> {
  const result = await refreshClient(sponsor, { name, out, key });
  if (sponsor.folder !== undefined) warnOfMissingPorts(sponsor.folder, output);
  const context = join(out, CONTEXT_FILE);
  const members = sponsor.members.map(({ nodeId }) => nodeId).join(', ');
  const lines = [`${context} lists ${members}. If the client runs elsewhere, copy the files in ${out} over its own.`];
  return { ...result, context, lines };
}

/** Without a quorum, the party's own member can still name a person's other devices. */
async function warningsAfter({ party, swarm }: Sponsor, { id, deferred }: ClientResult): Promise<readonly string[]> {
  if (id === undefined) return [];
  if (deferred === undefined) return swarm.withClient((client, limits) => revocationWarnings(client, id, limits));
  const clients = await swarm.ownView();
  const revoked = clients.find((client) => client.id === id);
  if (revoked === undefined) return [];
  const invitee = { party, person: personOf(revoked) };
  const { own, uncertain } = keysOfPerson(invitee, { clients, policies: [] });
  const others = [...own, ...uncertain].filter((client) => client.state === 'admitted' && client !== revoked);
  return others.length === 0
    ? []
    : [
        otherKeysWarning(
          invitee,
          others.map(({ name }) => `${party}/${name}`),
        ),
      ];
}

async function revoke(client: NamedClient, _options: ClientOptions, output: Output): Promise<Report> {
  const { sponsor, name, fullName } = client;
  const result = await revokeClient(sponsor, name);
  for (const warning of await warningsAfter(sponsor, result)) output.warning(warning);
  const lines = [
    result.changed === false
      ? `Nothing changed: ${fullName} was already revoked.`
      : `Revoked ${fullName}${result.deferred === undefined ? '' : ', so far only locally'}.`,
    ...(result.id === undefined
      ? []
      : [
          `Its data stays until you run \`concordat party free ${argumentsOf(client)}\`.`,
          `To let it continue with a new key, run \`concordat client replace-key ${argumentsOf(client)}\`. A passkey needs a new invitation instead.`,
        ]),
  ];
  // The other members still accept the client's key.
  return { ...result, lines, exitCode: result.deferred === undefined ? EXIT.done : EXIT.pending };
}

async function free({ sponsor, name, fullName }: NamedClient, { deleteShared }: ClientOptions): Promise<Report> {
  const freed = await freeClient(sponsor, name, deleteShared);
  const lines = [
    `Freed ${fullName}: ${freed.keys} keys, ${freed.leases} leases and ${freed.tickets} tickets.`,
    ...(freed.kept_keys + freed.kept_tickets === 0
      ? []
      : [`Kept ${freed.kept_keys} shared keys, and ${freed.kept_tickets} tickets that may have run or were rejected.`]),
  ];
  return { ...freed, lines };
}
