import { linksText, voteLinks } from '@concordat/client/internal';
import { DirectoryStore, HttpUpstream, runProxy } from '@concordat/agent-tools';
import { cellText, CliError, EXIT, type ExitCode, processLifetime } from '@concordat/tooling';
import { type Command } from 'commander';
import { type Session } from '../session';
import { type StateOptions } from '../state/connection';
import { openServerConnection } from '../state/server-connection';
import { ProxyHome } from './proxy-home';
import { planProxy, type ProxyFlags, storeIn } from './proxy-options';
import { startServer } from './server-process';
import { STORE_SETTING } from './store-location';

/** Runs the proxy on standard input and output, until the host disconnects or the server stops. */
export async function serveProxy(
  command: Command,
  resolveSwarm: () => Promise<void>,
  session: Session,
): Promise<ExitCode> {
  const flags = command.opts<ProxyFlags & StateOptions>();
  const { timeoutMs } = flags;
  const { http, ...plan } = planProxy(flags, command.args, session.env);
  const log = (message: string): void =>
    session.output.event({ event: 'proxy', message }, `concordat: ${cellText(message)}`);
  const { url, folder } = storeIn(flags.store ?? session.setting(STORE_SETTING), session.env);
  const database = url === undefined ? undefined : new (await import('./proxy-database')).ProxyDatabase(url, timeoutMs);
  const home = new ProxyHome(session, command.args.slice(1), log);
  const { swarm, linkOf, commandOf, swarmOptions, secret } = await openServerConnection(
    command,
    resolveSwarm,
    session,
    (identity, hasKey) => home.open(identity, { key: !hasKey, store: (url ?? folder) === undefined }),
  );
  const { upstream, status } =
    http === undefined
      ? await startServer(command.args, session.env)
      : {
          upstream: new HttpUpstream(http.url, http.headers, {
            authFile: http.authFile,
            refusalCodes: plan.refusalCodes,
          }),
          status: () => 'closed',
        };
  const lifetime = processLifetime(process);
  try {
    const endedBy = await runProxy({
      ...plan,
      input: process.stdin,
      output: process.stdout,
      signal: lifetime.signal,
      upstream,
      swarm,
      log,
      timeoutMs,
      waitMs: flags.wait,
      onRoot: (path) => home.warnIfExposed([path]),
      openStore: (clientId) =>
        database?.open(clientId, secret()) ?? DirectoryStore.open(folder ?? home.storeFolder, secret()),
      ensurePolicy: (tickets, kind) => home.ensurePolicy(tickets, kind, timeoutMs, http !== undefined),
      async howToVote(ticket, client, signal) {
        const links = linksText(await voteLinks(client, ticket, linkOf(ticket.id), { signal }));
        return [`run \`${home.voteCommand(ticket.id, swarmOptions())}\``, links].filter(Boolean).join(', or open ');
      },
      command: commandOf,
    });
    if (endedBy === 'host') return EXIT.done;
    throw new CliError(
      EXIT.no,
      'SERVER_STOPPED',
      `the MCP server has stopped (${status()}): see its messages above, and restart it from the host.`,
    );
  } finally {
    lifetime.end();
    await Promise.all([swarm.close(), database?.close()]);
  }
}
