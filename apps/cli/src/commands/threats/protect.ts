import { PROTECTION_LEVELS } from '@concordat/guards';
import { GUARDS } from '@concordat/local-swarm';
import { type Command, Option } from 'commander';
import { folderOption, PartOption } from '../../discovery/parts';
import { orDuration } from '../../arguments/duration';
import { integer, subjectToken } from '../../arguments/options';
import { DEFAULT_ORCHESTRATOR, Protection, type ProtectOptions } from '../../protect/protection';
import { type Session } from '../../session';

/** Registers `concordat guard protect`, which runs guards next to a running swarm and reports what they observed. */
export function registerProtect(program: Command, session: Session): void {
  program
    .command('protect')
    .description(
      'Run the guards (monitoring services) next to a running swarm, and write a security report when they stop.',
    )
    .option('--swarm-id <name>', 'the same as --swarm', subjectToken)
    .option('--node-id <id>', 'name of the orchestrator that this command starts', subjectToken, DEFAULT_ORCHESTRATOR)
    .option('--nodes, --total-nodes <n>', 'expected number of members', integer(1, 1_024))
    .addOption(
      new Option('--protection-level <level>', 'how the guards respond to threats')
        .choices(PROTECTION_LEVELS)
        .default('enhanced'),
    )
    .option(
      '--duration, --monitor-duration <time>',
      'how long to monitor, such as 10m (default: until Ctrl-C)',
      orDuration(1_000, integer(1, 31_536_000)),
    )
    .option(
      '--out, --output-report <file>',
      'file for the JSON report; a human-readable report is written next to it',
      'security_assessment.json',
    )
    .addOption(folderOption())
    .addOption(new PartOption('broker', '--nats <url>', 'URL of the NATS server'))
    .option(
      '--guards-port <base>',
      "first port for the guards (default: the ports of the swarm's guards, or 8100)",
      integer(1, 65_535 - GUARDS.length),
    )
    .action(session.action((options: ProtectOptions) => new Protection(options, session).run()));
}
