import { Gate, openEndpoint, readRules, unrestrictedTools, type CallLogEntry } from '@concordat/agent-tools';
import { aborted, cellText, EXIT, processLifetime, type ExitCode } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { deferSwarm } from '../../discovery/swarm-option';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';
import { type StateOptions } from '../../state/connection';
import { openServerConnection, serverOptions } from '../../state/server-connection';
import { ownKeyOf } from '../../state/server-identity';
import { duration } from '../../arguments/duration';

interface HookOptions extends StateOptions {
  readonly rules: string;
  readonly port: number;
  readonly wait: number;
}

const PORT = 8790;
const WAIT_MS = 20_000;
const WAIT_MS_MAX = 3_600_000;

const HELP = `\nPoint the agent's PreToolUse, PostToolUse, PostToolUseFailure and PermissionDenied hooks at this server. Configure the\nagent to block a tool call if the hook fails, and set the hook's timeout above the sum of --wait and --timeout.\nThe server denies a call that matches no rule, and a call that needs a ticket while the swarm is unreachable.\nThe ticket policy must list the hook's key, whose id it prints, as both a requester and an executor.`;

/** Registers `concordat hook --rules FILE`, which serves the hook until the process receives a stop signal. */
export function registerHook(program: Command, session: Session): void {
  const command = program
    .command('hook')
    .description('Serve an HTTP hook for a coding agent, so that selected tool calls run only with an approved ticket.')
    .requiredOption('--rules <file>', 'JSON file that specifies which tool calls need which kind of ticket')
    .option('--port <port>', 'port to listen on at 127.0.0.1; 0 selects a free port', integer(0, 65_535), PORT)
    .addOption(
      new Option('--wait <time>', 'how long each tool call waits for approval')
        .argParser(duration(0, WAIT_MS_MAX))
        .default(WAIT_MS, '20s'),
    )
    .addHelpText('after', HELP);
  const resolveSwarm = deferSwarm(command, session);
  serverOptions(command).action(session.action(() => serveHook(command, resolveSwarm, session)));
}

const hookEventText = ({ tool, outcome, ticket }: CallLogEntry): string =>
  cellText([tool, outcome, ticket === undefined ? '' : `(ticket ${ticket})`].filter(Boolean).join(' '));

async function serveHook(command: Command, resolveSwarm: () => Promise<void>, session: Session): Promise<ExitCode> {
  const { output } = session;
  const { port, wait: waitMs, timeoutMs, rules: rulesFile } = command.opts<HookOptions>();
  const rules = readRules(rulesFile);
  const tools = unrestrictedTools(rules);
  if (tools.length > 0)
    output.event(
      { event: 'unguarded_tools', tools },
      `concordat: a rule covers Bash commands, but ${tools.join(' and ')} can run them too. Use "tool": "Bash|PowerShell|Monitor".`,
    );
  // An agent runs its tools unchecked if the hook is down, so the hook must start even if the swarm is unreachable.
  const { swarm, id, linkOf, commandOf } = await openServerConnection(command, resolveSwarm, session, ownKeyOf('hook'));
  try {
    const gate = new Gate(swarm, {
      rules,
      waitMs,
      timeoutMs,
      linkOf,
      command: commandOf,
    });
    const endpoint = await openEndpoint({ gate, port, log: (event) => output.event(event, hookEventText(event)) });
    const lifetime = processLifetime(process);
    const { url } = endpoint;
    const known = id === undefined ? '' : ` Its client id, for use in policies, is ${id}.`;
    output.result({ url, id }, () => `The hook listens at ${url}.${known}`);
    await aborted(lifetime.signal);
    lifetime.end();
    await endpoint.close();
    return EXIT.done;
  } finally {
    await swarm.close();
  }
}
