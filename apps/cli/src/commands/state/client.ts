import { type AdmittedClient, type QuotaReport, StateError } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import {
  clientStatus,
  type ClientStatus,
  expiresSoon,
  fullName,
  limitingHolder,
  QUOTA_NAMES,
} from '@concordat/shared-state';
import { CliError, commandLine, EXIT, renderFields, renderTable, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { timeText } from '../../changes/change-text';
import { CLIENT_FORMS, ClientArguments, isFullName, unknownClient } from '../../clients/client-arguments';
import { useText } from '../../clients/quota-text';
import { roomFields } from '../../clients/room-text';
import { deleteSharedOption } from '../../arguments/delete-shared';
import { type Session } from '../../session';
import { operatorOptions, stateOptions, type StateOptions, withRead, withWrite } from '../../state/connection';

interface ListOptions extends StateOptions {
  readonly party?: string;
}

interface FreeOptions extends StateOptions {
  readonly after?: string;
  readonly deleteShared?: boolean;
}

/** Registers the `concordat client` commands that apply to the clients of any party. */
export function registerClient(client: Command, session: Session): void {
  stateOptions(
    client.command('list').option('--party <party>', 'list only the clients of the member with this node id'),
  )
    .description('List the admitted clients. A revoked client is listed until it is freed.')
    .action(session.action((options: ListOptions) => list(options, session)));
  stateOptions(client.command('show'))
    .description(`Show a client's name, id, role and quota. Exits with ${EXIT.absent} if no party has admitted it.`)
    .argument('[client]', CLIENT_FORMS, 'me')
    .action(session.action((text: string, options: StateOptions) => show(text, options, session)));
  operatorOptions(client.command('revoke'))
    .showHelpAfterError('To revoke a client that you admitted, use `concordat party revoke`, which takes --dir.')
    .description(
      "Revoke any party's client permanently. Requires an operator key. A party revokes its own clients alone, with `concordat party revoke`.",
    )
    .argument('<client>', CLIENT_FORMS)
    .action(
      session.action((text: string, options: StateOptions) =>
        revoke(text, options, session).catch(adviseParty('revoke', text)),
      ),
    );
  operatorOptions(
    client
      .command('free')
      .option('--after <cursor>', 'continue at the position that `concordat operator change submit` printed')
      .addOption(deleteSharedOption()),
  )
    .description(
      'Remove what a revoked client holds, except shared keys, and tickets that may have run or were rejected. Requires an operator key.',
    )
    .argument('<client>', CLIENT_FORMS)
    .action(
      session.action((text: string, options: FreeOptions) =>
        free(text, options, session).catch(adviseParty('free', text)),
      ),
    );
}

/** A user who has admitted a client needs neither an operator key nor approvals to remove it. */
const adviseParty =
  (verb: 'revoke' | 'free', client: string) =>
  (thrown: unknown): never => {
    const isName = isFullName(client) || isFullName(`party/${client}`);
    if (!(thrown instanceof CliError) || thrown.exitCode === EXIT.done || thrown.exitCode === EXIT.absent) throw thrown;
    // Without --dir, the suggested command could select another swarm that has a client of the same name.
    const command = commandLine('party', verb, isName ? client : 'NAME', '--dir', 'DIR');
    const advice = `If you admitted this client, \`${command}\` needs only the directory with your member key.`;
    throw new CliError(thrown.exitCode, thrown.code, `${thrown.message} ${advice}`, {
      cause: thrown.cause,
      details: thrown.details,
    });
  };

/** Returns the status by this machine's clock. Call it after a read, which tells the client the current members. */
const statusOf = (swarm: StateClient, client: AdmittedClient): ClientStatus =>
  clientStatus(client, Date.now(), swarm.clients.parties?.includes(client.party) === true);

const expiryText = ({ expires_at: at }: AdmittedClient): string => (at === null ? 'never' : timeText(at));

const statusText = (client: AdmittedClient, status: ClientStatus): string =>
  status === 'active' && expiresSoon(client, Date.now()) ? 'active, expires soon' : status;

/** Returns the revision at which the operators last replaced a client's key, if they have. */
const replacedText = ({ replaced_at: revision }: AdmittedClient): string | undefined =>
  revision === undefined ? undefined : `at revision ${revision}`;

/** All passkeys have the same role. */
const roleText = ({ role, passkey }: AdmittedClient): string =>
  passkey === undefined ? role : `passkey at ${passkey.origin}`;

function list(options: ListOptions, session: Session): Promise<ExitCode> {
  const { party, timeoutMs } = options;
  return withRead(options, session, async (swarm) => {
    const found = await swarm.clients.list({ party }, { timeoutMs });
    const clients = found.map((client) => ({ ...client, status: statusOf(swarm, client) }));
    const hasReplaced = clients.some((each) => each.replaced_at !== undefined);
    const headings = ['client', 'status', 'role', 'expires', 'id', ...(hasReplaced ? ['key replaced'] : [])];
    const rows = clients.map((each) => [
      ...[fullName(each), statusText(each, each.status), roleText(each), expiryText(each), each.id],
      ...(hasReplaced ? [replacedText(each) ?? 'never'] : []),
    ]);
    session.output.result({ clients }, () => (rows.length === 0 ? 'no clients' : renderTable(headings, rows)));
    return EXIT.done;
  });
}

/** Returns undefined if the caller is restricted, and may read only its own quota. */
async function quotaOf({ clients }: StateClient, client: string, timeoutMs: number): Promise<QuotaReport | undefined> {
  try {
    return (await clients.quotas({ client }, { timeoutMs })).quotas[0];
  } catch (thrown) {
    if (thrown instanceof StateError && thrown.code === 'NOT_PERMITTED') return undefined;
    throw thrown;
  }
}

async function show(text: string, options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const id = await new ClientArguments(options, session).id(text, 'client', 'refer');
  return withRead(options, session, async (swarm) => {
    const client = await swarm.clients.get(id, { timeoutMs });
    if (client === null) throw unknownClient(id);
    const report = await quotaOf(swarm, id, timeoutMs);
    const status = statusOf(swarm, client);
    session.output.result({ ...client, status, max: report?.max, used: report?.used, forecast: report?.forecast }, () =>
      renderFields([
        ['client', fullName(client)],
        ['status', client.state === 'freed' ? 'revoked and freed' : statusText(client, status)],
        ['role', client.role],
        ['passkey', client.passkey && `${client.passkey.algorithm}, at ${client.passkey.origin}`],
        ['person', client.person],
        ['expires', expiryText(client)],
        ['id', client.id],
        ['public key', client.key],
        ['key replaced', replacedText(client)],
        ['own prefix', client.passkey === undefined ? `~${client.id}/` : undefined],
        ...QUOTA_NAMES.map((name) => [name, report && useText(report, name)] as const),
        ...(report?.forecast ? roomFields(limitingHolder(report), report.forecast) : []),
      ]),
    );
    return EXIT.done;
  });
}

async function revoke(text: string, options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const id = await new ClientArguments(options, session, 'operator').id(text, 'client', 'refer');
  const client = await withWrite(
    options,
    session,
    async (swarm) => {
      const revoked = await swarm.clients.revoke(id, { timeoutMs });
      const { revocationWarnings } = await import('../../clients/after-revocation');
      for (const warning of await revocationWarnings(swarm, id, { timeoutMs })) session.output.warning(warning);
      return revoked;
    },
    'operator',
  );
  session.output.result(
    client,
    () =>
      `${fullName(client)} is revoked. \`concordat client free\` removes what it holds.\n` +
      `If \`concordat client grant\` gave it a token or an nkey, \`concordat run\` at ${client.party} withdraws those within seconds, or when that member is back.`,
  );
  return EXIT.done;
}

async function free(text: string, options: FreeOptions, session: Session): Promise<ExitCode> {
  const { after, deleteShared, timeoutMs } = options;
  const id = await new ClientArguments(options, session, 'operator').id(text, 'client', 'refer');
  const freed = await withWrite(
    options,
    session,
    ({ clients }) => clients.free(id, { after, deleteShared, timeoutMs }),
    'operator',
  );
  session.output.result({ id, ...freed }, () =>
    renderFields([
      ['keys removed', freed.keys],
      ['leases ended', freed.leases],
      ['tickets removed', freed.tickets],
      ['keys kept', freed.kept_keys],
      ['tickets kept', freed.kept_tickets],
    ]),
  );
  return EXIT.done;
}
