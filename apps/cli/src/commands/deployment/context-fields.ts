import { readAuthorities, readToken } from '@concordat/client/internal';
import {
  CONTEXT_PATHS,
  type ContextMember,
  readBytes,
  readGenesisFile,
  resolving,
  usageError,
  type SwarmContext,
} from '@concordat/tooling';
import { type Command, InvalidArgumentError } from 'commander';
import { pinOption, type PinOptions } from '../../arguments/epoch-pin';
import { httpUrl, natsUrl, subjectToken } from '../../arguments/options';
import { swarmIdIn } from '../../contexts/context-choice';
import { readKeyFor } from '../../state/client-key';

/** The options of `concordat context add` that set fields of the context. */
export interface ContextFields
  extends Partial<Omit<SwarmContext, 'swarmId' | 'servers' | 'members' | 'pinEpoch'>>, PinOptions {
  readonly server?: readonly string[];
  readonly member?: readonly ContextMember[];
}

const moreServers = (text: string, earlier: readonly string[] = []): string[] => [
  ...earlier,
  ...text.split(',').map(httpUrl),
];

function moreMembers(text: string, earlier: readonly ContextMember[] = []): ContextMember[] {
  const [, name, url, ca] = /^([^=]+)=([^,]+)(?:,(.+))?$/.exec(text) ?? [];
  if (name === undefined || url === undefined) throw new InvalidArgumentError('It must be ID=URL or ID=URL,CA_FILE.');
  return [...earlier, { nodeId: subjectToken(name), url: httpUrl(url), ca }];
}

/** Adds one option for each field of a context. */
export const contextFieldOptions = (command: Command): Command =>
  command
    .option('--genesis <file>', 'trusted genesis file of the swarm; required without --from')
    .option('--server <url>', 'URL of a member; repeat it for failover, the preferred member first', moreServers)
    .option(
      '--member <id=url,ca>',
      'node id, URL and optional CA file of a member to which you prove your key; repeat it',
      moreMembers,
    )
    .option('--orchestrator <url>', 'URL of the orchestrator', httpUrl)
    .option('--memory-logger <url>', 'URL of the memory logger', httpUrl)
    .option('--ca <file>', "PEM file of the CAs that signed the members' and guards' TLS certificates")
    .option('--token-file <file>', 'file with your API token, which each --server and the guards receive')
    .option('--key <file>', 'your private signing key as a client')
    .option('--access-key <file>', 'admitted key that you prove to each --member (default: --key)')
    .option('--operator-key <file>', 'your private key as an operator')
    .addOption(pinOption('none'))
    .option('--nats <url>', 'URLs of the NATS servers, separated by commas', natsUrl)
    .option('--nkey <file>', 'nkey or .creds file for authenticating to the broker')
    .option('--nats-ca <file>', "PEM file of the CA that signed the broker's TLS certificate")
    .option('--nats-cert <file>', 'TLS client certificate for the broker')
    .option('--nats-key <file>', 'private key of the certificate in --nats-cert');

/** Returns `base` with the given fields replaced. Throws a CliError if one of those fields names an unusable file. */
export function contextFrom({ server, member, pinEpoch, ...fields }: ContextFields, base?: SwarmContext): SwarmContext {
  const genesis = fields.genesis ?? base?.genesis;
  if (genesis === undefined) throw usageError("pass the swarm's genesis with --genesis, or a context with --from.");
  // Copied paths are not checked, because a copied operator key may be offline.
  resolving(() => checkFiles(fields, member ?? [], genesis));
  return {
    ...base,
    ...fields,
    genesis,
    swarmId: base !== undefined && fields.genesis === undefined ? base.swarmId : swarmIdIn(genesis),
    servers: server ?? base?.servers ?? [],
    members: member ?? base?.members,
    ...(pinEpoch && { pinEpoch: [pinEpoch.epoch, pinEpoch.tableHash ?? []].flat().join(':') }),
  };
}

function checkFiles(fields: ContextFields, members: readonly ContextMember[], genesis: string): void {
  const { ca, natsCa, tokenFile, key, accessKey, operatorKey } = fields;
  for (const file of CONTEXT_PATHS.flatMap((field) => fields[field] ?? [])) readBytes(file, 'file');
  for (const file of [ca, natsCa, ...members.map((each) => each.ca)]) if (file !== undefined) readAuthorities(file);
  if (tokenFile !== undefined) readToken(tokenFile);
  const scheme = readGenesisFile(genesis).table.signatureScheme;
  for (const file of [key, accessKey, operatorKey]) if (file !== undefined) readKeyFor(file, scheme);
}
