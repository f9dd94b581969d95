import { brokerBinary } from '@concordat/local-swarm';
import { EXIT } from '@concordat/tooling';
import { type Command } from 'commander';
import { type Session } from '../../session';

/**
 * Registers `concordat setup fetch-broker`. It performs the download that `up` and `lab bench` do on first use, to
 * prepare a machine that will be offline.
 */
export function registerFetchBroker(program: Command, session: Session): void {
  program
    .command('fetch-broker')
    .description(
      'Print the path of the nats-server binary that `up` and `lab bench` use, and download it if none is installed. Use this to prepare a machine for offline use.',
    )
    .action(
      session.action(async () => {
        const { env, output } = session;
        const path = await brokerBinary({ env, output });
        output.result({ path }, () => path);
        return EXIT.done;
      }),
    );
}
