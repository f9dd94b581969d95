import { createRequire } from 'node:module';
import { VERSION } from '@concordat/api';
import { type Command } from 'commander';
import { deferSwarm } from '../discovery/swarm-option';
import { EXIT, type ExitCode } from '../errors';
import { servedTools } from '../mcp/served-tools';
import type * as Stdio from '../mcp/stdio.main';
import { type Session } from '../session';
import { stateOptions, type StateOptions } from '../state/connection';
import { openServerConnection } from '../state/server-connection';
import { mcpBundle } from '../swarm/bundles';
import { cellText, shortened } from '../table';

const HELP = `
An agent's host starts it, and talks to it over standard input and output. It ends when its input does.
Give each agent a key of its own with --key: policies know an agent by its key. Use absolute paths, because the host
chooses the working directory. While the swarm is down, the server keeps running and its tools return errors.`;

const INSTRUCTIONS =
  'Concordat coordinates you with other agents and people. Before a dangerous deed call ticket_ask, then ticket_wait; once the ticket is granted, ' +
  'hand its id to the tool that executes the deed. When an answer is lost, repeat the call with the same idempotency_key, never with a new one. ' +
  'Where an answer has "next", it says what to do.';

const FAULT_LENGTH_MAX = 200;

/** `concordat mcp`: standard output belongs to the protocol. */
export function registerMcp(program: Command, session: Session): void {
  const command = program
    .command('mcp')
    .description('serve tickets, claims and the shared state to an agent, over MCP')
    .addHelpText('after', HELP);
  const aim = deferSwarm(command, session);
  stateOptions(command).action(session.action(() => serveMcp(command, aim, session)));
}

async function serveMcp(command: Command, aim: () => Promise<void>, session: Session): Promise<ExitCode> {
  const { serve } = createRequire(__filename)(mcpBundle()) as typeof Stdio;
  // Hosts do not restart a server that has exited, so it must start also without a swarm.
  const { swarm, id } = await openServerConnection(command, aim, session);
  try {
    await serve({
      version: VERSION,
      instructions: id === undefined ? INSTRUCTIONS : `${INSTRUCTIONS} Your id is ${id}.`,
      tools: servedTools(swarm, command.opts<StateOptions>().timeoutMs),
      onError: ({ message }) =>
        session.output.failure({ code: 'PROTOCOL', message: cellText(shortened(message, FAULT_LENGTH_MAX)) }),
    });
    return EXIT.done;
  } finally {
    await swarm.close();
  }
}
