import { nativeHash } from '@concordat/crypto';
import { SIGNATURE_SCHEMES, swarmId } from '@concordat/protocol';
import { Option, type Command } from 'commander';
import { EXIT, type ExitCode } from '../errors';
import { hostName, integer, names, subjectToken } from '../options';
import { type ProvisionOptions } from '../provision/provision';
import { type Session } from '../session';
import { swarmFormOptions } from '../swarm/swarm-form';
import { renderFields } from '../table';

const DEFAULT_SERVERS = ['nats-0', 'nats-1', 'nats-2'];

/** `concordat provision`: the identities of a whole swarm, a folder for each, to be handed out to where they run. */
export function registerProvision(program: Command, session: Session): void {
  swarmFormOptions(program.command('provision'))
    .description('make keys, certificates and permissions for a whole swarm, a folder for each identity')
    .requiredOption('--out <dir>', 'folder for them; what is there already stays')
    .option('--swarm <id>', 'name of the swarm', subjectToken, 'local')
    .option('--nodes <n>', 'members, node-0 and on (default: 4)', integer(1, 1024))
    .option('--f <n>', 'members that may be Byzantine (default: as many as can be)', integer(0, 341))
    .addOption(new Option('--scheme <scheme>', 'signatures').choices(Object.keys(SIGNATURE_SCHEMES)).default('ed25519'))
    .option('--nats-server <name...>', "host names of the broker's servers", names(hostName), DEFAULT_SERVERS)
    .option(
      '--nats-store <dir>',
      'where each of them keeps its streams (default: beside its configuration)',
      'jetstream',
    )
    .option(
      '--jetstream-domain <name>',
      'JetStream domain of the servers; processes name it in NATS_JETSTREAM_DOMAIN',
      subjectToken,
    )
    .option('--host <name...>', 'further names or addresses in all certificates', names(hostName), [])
    .option('--join <id...>', 'nodes that the genesis does not name, and that are to join', names(subjectToken), [])
    .option('--client <id...>', 'clients, each with an nkey of its own', names(subjectToken), ['client'])
    .action(session.action((options: ProvisionOptions) => run(options, session)));
}

async function run(options: ProvisionOptions, session: Session): Promise<ExitCode> {
  // What makes certificates takes half a second to load, and no other command needs it.
  const { provision } = await import('../provision/provision');
  const { genesis, identities, written } = await provision(options);
  const id = swarmId(nativeHash, genesis);
  const value = { out: options.out, swarm: genesis.swarm, swarm_id: id, identities, written };
  session.output.result(value, () =>
    renderFields([
      ['identities', identities],
      ['in', options.out],
      ['swarm', `${genesis.swarm} (${id})`],
      ['written', written.length === 0 ? 'nothing: all is there' : `${written.length} files`],
    ]),
  );
  return EXIT.done;
}
