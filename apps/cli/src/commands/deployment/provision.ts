import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { provision, type ProvisionOptions } from '@concordat/provisioning';
import { CliError, commandLine, CONTEXT_FILE, EXIT, renderFields, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { hostName, integer, names, natsUrl, subjectToken } from '../../arguments/options';
import { type Session } from '../../session';
import { warnOfThresholdOne } from '../../arguments/operator-form-options';
import { foundingOptions } from '../../arguments/founding-options';
import { warnOfOtherStop } from '../../arguments/snapshot-options';

type Options = ProvisionOptions & { readonly stoppedAt?: number };

const DEFAULT_SERVERS = ['nats-0', 'nats-1', 'nats-2'];
const REPLACED = 'replaced: give every process and client its new files, and restart it';

/**
 * Registers `concordat setup provision`, which generates all identities of a swarm. Each identity gets a directory to
 * copy to the machine where it runs.
 */
export function registerProvision(program: Command, session: Session): void {
  foundingOptions(program.command('provision'), session)
    .description(
      'Generate the keys, API tokens, TLS certificates and broker permissions for a whole swarm, with one directory for each identity.',
    )
    .requiredOption('--out <dir>', 'output directory; existing files are kept')
    .option(
      '--nodes <n>',
      'number of members, named node-0, node-1, ... (default: 4, or as many as --f needs)',
      integer(1, 1024),
    )
    .option('--nats-server <name...>', 'host names of the NATS servers', names(hostName), DEFAULT_SERVERS)
    .option(
      '--nats-store <dir>',
      'directory in which each NATS server stores its streams, relative to its configuration',
      'jetstream',
    )
    .option(
      '--jetstream-domain <name>',
      'JetStream domain of the servers; set the same name in NATS_JETSTREAM_DOMAIN',
      subjectToken,
    )
    .option('--host <name...>', 'additional host names or addresses for all TLS certificates', names(hostName), [])
    .option(
      '--kubernetes <name.namespace>',
      "the Helm chart's Service for all members; certificates and contexts then name each process's own Service, also in later runs",
    )
    .option(
      '--nats <url>',
      'URLs of an external broker for the contexts, separated by commas; pass it in every run',
      natsUrl,
    )
    .option('--nats-public-ca', "the external broker's certificate is publicly trusted; pass it in every run")
    .option('--tokens', 'generate API tokens even with --kubernetes, where the Helm chart has its own')
    .option('--join <id...>', 'nodes that are not in the genesis and will join later', names(subjectToken), [])
    .option('--client <id...>', 'names of the clients; each gets a separate nkey', names(subjectToken), ['client'])
    .option('--plain-http', 'write http:// addresses into the contexts, for APIs that are served without TLS')
    .option(
      '--new-authority',
      "replace the certificate authority and all TLS certificates if the authority's key is missing or different",
    )
    .action(
      session.action(({ scheme, ...options }: Options, command: Command) =>
        run(command.getOptionValueSource('scheme') === 'default' ? options : { ...options, scheme }, session),
      ),
    );
}

async function run(options: Options, session: Session): Promise<ExitCode> {
  const { genesis, identities, written, isAuthorityReplaced, tokenFile, warning } = await provision(options);
  if (options.newAuthority === true && written.length === 0)
    throw new CliError(
      EXIT.no,
      'UNCHANGED',
      `the certificate authority was not replaced, because its key is still in ${join(options.out, 'authority')}: to replace it, move that directory away, and repeat this command.`,
    );
  if (warning !== undefined) session.output.warning(warning);
  warnOfOtherStop(options, genesis, session.output);
  if (options.operators !== undefined) warnOfThresholdOne(session.output, options, genesis.table);
  const id = swarmId(nativeHash, genesis);
  const context = join(options.out, 'operator', CONTEXT_FILE);
  const value = {
    out: options.out,
    swarm: genesis.swarm,
    swarm_id: id,
    identities,
    written,
    context,
    token_file: tokenFile ?? null,
    authority_replaced: isAuthorityReplaced,
  };
  session.output.result(value, () =>
    renderFields([
      ['identities', identities],
      ['in', options.out],
      ['swarm', `${genesis.swarm} (${id})`],
      ['written', written.length === 0 ? 'nothing: all files already exist' : `${written.length} files`],
      ['authority', isAuthorityReplaced ? REPLACED : options.newAuthority === true ? 'not replaced' : undefined],
      ['API token', tokenFile && `${tokenFile}; each client's directory has its own`],
      [
        'to require it',
        tokenFile && 'set API_TOKENS_FILE to the tokens.json in the directory of each member and guard',
      ],
      ['to use it', commandLine('context', 'add', genesis.swarm, '--from', context, '--use')],
    ]),
  );
  return EXIT.done;
}
