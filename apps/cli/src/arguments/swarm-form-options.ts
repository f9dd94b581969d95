import { PROFILES } from '@concordat/local-swarm';
import { CERTIFICATE_FORMS, ENGINES, OLDEST_SERVED_PROTOCOL, PROTOCOL_VERSION } from '@concordat/protocol';
import { Option, type Command } from 'commander';
import { integer } from './options';

/** Creates the `--engine` option. */
export const engineOption = (): Option =>
  new Option('--engine <engine>', 'consensus engine: pbft needs fewer steps, hotstuff fewer messages').choices(
    Object.keys(ENGINES),
  );

/** Adds the protocol options of a new swarm to a command. */
export const swarmFormOptions = (command: Command): Command =>
  command
    .addOption(engineOption())
    .option(
      '--protocol-version <n>',
      `initial protocol version; choose ${OLDEST_SERVED_PROTOCOL} to support programs of the previous release (default: ${String(PROTOCOL_VERSION)})`,
      integer(OLDEST_SERVED_PROTOCOL, PROTOCOL_VERSION),
    )
    .addOption(
      new Option(
        '--certificates <form>',
        'certificate form: a list of signatures, or one aggregate signature; auto selects the cheaper form',
      ).choices(['auto', ...Object.keys(CERTIFICATE_FORMS)]),
    )
    .addOption(
      new Option(
        '--profile <profile>',
        'tune the swarm for an environment; edge: small devices and slow links',
      ).choices(Object.keys(PROFILES)),
    )
    .option(
      '--threshold',
      'give the members a shared threshold key, which signs exported data with one 96-byte signature',
    );
