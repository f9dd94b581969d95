import { PROTECTION_LEVELS } from '@concordat/guards';
import { type Command, Option } from 'commander';
import { folderOption, PartOption } from '../discovery/parts';
import { integer, subjectToken } from '../options';
import { Protection, type ProtectOptions } from '../protect/protection';
import { type Session } from '../session';
import { GUARDS } from '../swarm/local-guards';

/** `concordat protect`: guards beside a running swarm, and a report of what they saw. */
export function registerProtect(program: Command, session: Session): void {
  program
    .command('protect')
    .description('have guards watch over a running swarm, and write down how secure it is')
    .option('--swarm-id <name>', 'name of the swarm, as with --swarm', subjectToken)
    .option('--node-id <id>', 'name of the orchestrator that is started', subjectToken, 'orchestrator')
    .option('--total-nodes <n>', 'how many members the swarm is supposed to have', integer(1, 1_024))
    .addOption(
      new Option('--protection-level <level>', 'how much the guards do').choices(PROTECTION_LEVELS).default('enhanced'),
    )
    .option('--monitor-duration <seconds>', 'how long to watch (default: until Ctrl-C)', integer(1, 31_536_000))
    .option(
      '--output-report <file>',
      'the report as JSON; a page for people is written beside it',
      'security_assessment.json',
    )
    .addOption(folderOption())
    .addOption(new PartOption('broker', '--nats <url>', 'NATS server'))
    .option(
      '--guards-port <base>',
      'the guards listen from here on (default: where those of the swarm do, else 8100)',
      integer(1, 65_535 - GUARDS.length),
    )
    .action(session.action((options: ProtectOptions) => new Protection(options, session).run()));
}
