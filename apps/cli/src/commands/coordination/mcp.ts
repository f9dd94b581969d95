import { createRequire } from 'node:module';
import { servedTools, type serve as serveStdio } from '@concordat/agent-tools';
import { VERSION } from '@concordat/api';
import { cellText, EXIT, mcpBundle, shortened, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { deferSwarm } from '../../discovery/swarm-option';
import { isProxy, proxyOptions } from '../../mcp-proxy/proxy-options';
import { serveProxy } from '../../mcp-proxy/serve-proxy';
import { type Session } from '../../session';
import { type StateOptions } from '../../state/connection';
import { openServerConnection, serverOptions } from '../../state/server-connection';
import { ownKeyOf } from '../../state/server-identity';

const HELP = `\nThe agent's MCP host starts this server, and communicates with it over standard input and output. The server exits\nwhen its input closes. It creates its own key, and never signs with yours. Policies identify an agent by its key, so\ngive each further agent its own --context or --key.\nUse absolute paths, because the host chooses the working directory. While the swarm is down, the server keeps running\nand its tools return errors.\n\nAs a proxy, it passes everything on to the other server, but a protected tool runs only after approval, and at most once.\nAfter a timeout or another error that does not show whether the tool ran, the ticket is unsure until you settle it.\nOn a local swarm, the proxy creates a policy in which you approve:\n  concordat mcp --require-approval write_file edit_file -- npx -y @modelcontextprotocol/server-filesystem /srv/files`;

const INSTRUCTIONS =
  'Concordat coordinates your work with other agents and people. Before a high-risk action, request approval with ticket_ask, then call ticket_wait. Once the ticket is granted, ' +
  'pass its id to the tool that executes the action. If a response is lost, retry the call with the same idempotency_key, never with a new one. ' +
  'If a response has a "next" field, that field describes what to do next.';

const ERROR_LENGTH_MAX = 200;

/** Registers `concordat mcp`. Standard output carries the MCP protocol, so nothing else may be written to it. */
export function registerMcp(program: Command, session: Session): void {
  const command = program
    .command('mcp')
    .description(
      'Run a Model Context Protocol (MCP) server that gives an agent tools for tickets, claims on tasks, and the shared state. Or require approval for the tools of another MCP server.',
    )
    .addHelpText('after', HELP);
  const resolveSwarm = deferSwarm(command, session);
  serverOptions(proxyOptions(command)).action(
    session.action(() => (isProxy(command) ? serveProxy : serveMcp)(command, resolveSwarm, session)),
  );
}

async function serveMcp(command: Command, resolveSwarm: () => Promise<void>, session: Session): Promise<ExitCode> {
  const { serve } = createRequire(__filename)(mcpBundle()) as { readonly serve: typeof serveStdio };
  // MCP hosts do not restart a server that has exited, so the server must start even if the swarm is unreachable.
  const { swarm, id, linkOf } = await openServerConnection(command, resolveSwarm, session, ownKeyOf('agent'));
  if (id !== undefined) session.output.event({ event: 'client_id', id }, `concordat: the agent's client id is ${id}.`);
  try {
    await serve({
      version: VERSION,
      instructions: id === undefined ? INSTRUCTIONS : `${INSTRUCTIONS} Your id is ${id}.`,
      tools: servedTools(swarm, command.opts<StateOptions>().timeoutMs, linkOf),
      onError: ({ message }) =>
        session.output.failure({ code: 'PROTOCOL', message: cellText(shortened(message, ERROR_LENGTH_MAX)) }),
    });
    return EXIT.done;
  } finally {
    await swarm.close();
  }
}
