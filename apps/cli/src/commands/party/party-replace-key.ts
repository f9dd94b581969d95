import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type AdmittedClient, type ApprovalOutcome, type OperatorChange } from '@concordat/client';
import { pendingMessage } from '@concordat/client/internal';
import { nativeHash, signatureSuite, type StoredKey } from '@concordat/crypto';
import { swarmId, toBase64Url } from '@concordat/protocol';
import {
  clientToReplace,
  finishReplacement,
  getsNewToken,
  isAdmin,
  isProvisionedDir,
  isSignedReplacement,
  prepareReplacement,
  type Sponsor,
} from '@concordat/provisioning';
import { type ClientOutcomes, fullName, type ReplaceClientKey, signApproval } from '@concordat/shared-state';
import { CliError, commandLine, CONTEXT_FILE, EXIT, OPERATOR_KEY, usageError } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { createChangeFile } from '../../changes/change-file';
import { clientProblem, expiryProblem, keyProblem, replacementIn } from '../../clients/key-replacement';
import { type Output } from '../../output/output';
import { type Session } from '../../session';
import { readKeyFor } from '../../state/client-key';
import { pendingError, operatorKeyOption } from '../../state/connection';
import { type NamedClient, type Report, runForClient } from './client-command';
import { type SponsorOptions, sponsorOptions } from './client-options';

interface ReplaceOptions extends SponsorOptions {
  readonly out?: string;
  readonly request?: string;
  readonly operatorKey?: string;
  readonly changeFile?: string;
}

/** Registers `concordat client replace-key`. */
export function registerReplaceKey(parent: Command, session: Session): void {
  operatorKeyOption(sponsorOptions(parent.command('replace-key')))
    .description(
      "Write a new key and directory for a client, and approve the change that gives it the client's rights, tickets and data. That change revokes the old key, and admits a revoked client again. Exits with 6 until enough operators have run `concordat operator change approve`. A repeated command keeps the new key, and exits with 1 if the client already has it.",
    )
    .argument(
      '<name>',
      "name or id of the client, after MEMBER/ in one organisation's swarm (default: the first member)",
    )
    .option('--out <dir>', "new directory for the client's files (default: NAME-new)")
    .option('--request <file>', 'output of `concordat client request`, for a key that stays with the client')
    .addOption(
      new Option(
        '--change-file <file>',
        'approve nothing, and write a file that an offline key can sign with `concordat operator change sign`',
      ).conflicts('operatorKey'),
    )
    .action(
      session.action((text: string, options: ReplaceOptions, command: Command) =>
        runForClient(text, command, session, (named) => replaceKey(named, options, session.output)),
      ),
    );
}

const refusal = (client: AdmittedClient, problem: string): CliError =>
  new CliError(EXIT.no, 'CHANGE_REFUSED', `the key of ${fullName(client)} was not replaced: ${problem}.`);

/** Reads the operator's key, and checks that the swarm would count its approval. */
async function operatorKeyOf({ sponsor, dir }: NamedClient, { operatorKey }: ReplaceOptions): Promise<StoredKey> {
  const beside = join(dir, isProvisionedDir(dir) ? 'operator' : '', OPERATOR_KEY);
  if (operatorKey === undefined && !existsSync(beside))
    throw usageError(`${beside} does not exist: pass --operator-key, or --change-file if that key is offline.`);
  const key = readKeyFor(operatorKey ?? beside, sponsor.genesis.table.signatureScheme);
  const { operators } = await sponsor.swarm.withClient(({ changes }, limits) => changes.list(limits));
  if (operators.some((each) => each.key === toBase64Url(key.publicKey))) return key;
  throw usageError(`${operatorKey ?? beside} is not the key of a current operator: pass another --operator-key.`);
}

/** Checks the new key, and returns its change. An RSA proof differs in each run, so a pending change is used again. */
function changeFor(
  { swarm, genesis }: Sponsor,
  client: AdmittedClient,
  request: ReplaceClientKey,
): Promise<OperatorChange> {
  return swarm.withClient(async (connection, limits) => {
    const { changes } = connection;
    const change = await changes.of(({ clients }) => clients.replaceKey(request.id, request, limits));
    const problem = await keyProblem(connection, request.key, limits);
    if (problem !== undefined) throw refusal(client, `${problem}. Use a new key, and another --out`);
    const earlier = (await changes.list(limits)).changes.find((each) => {
      const pending = replacementIn(each.change);
      return pending?.id === request.id && pending.key === request.key && isSignedReplacement(genesis, pending);
    });
    return earlier?.change ?? change;
  });
}

/** The party's member relays the approval, so the command needs no other addresses or credentials than `grant`. */
function approve({ swarm, genesis }: Sponsor, change: OperatorChange, key: StoredKey): Promise<ApprovalOutcome> {
  const identity = { hash: nativeHash, swarmId: swarmId(nativeHash, genesis) };
  const signer = { publicKey: key.publicKey, sign: signatureSuite(key.scheme).prepareSigner(key.privateKey) };
  return swarm.withClient(async ({ changes }, limits) =>
    changes.submit(signApproval(identity, await changes.prepare(change, limits), signer), limits),
  );
}

function handOver({ folder }: Sponsor, { name }: AdmittedClient, out: string, { request }: ReplaceOptions): string {
  if (isAdmin(folder, name)) return "copy the new key over admin/key.json in your party's directory.";
  const ownKey = request === undefined ? '' : ' It puts its new private key there, as key.json.';
  return `give the directory ${out} to the client in place of its old one, and restart the client.${ownKey}`;
}

/** Returns what is left to do after the last approval. */
function afterwards(
  { sponsor, selector }: NamedClient,
  client: AdmittedClient,
  out: string,
  options: ReplaceOptions,
): string {
  const refresh = commandLine('client', 'refresh', client.name, '--out', out, ...selector);
  const token = getsNewToken(sponsor, client) ? `run \`${refresh}\` for a new token or nkey, and ` : '';
  return `Once the change is applied, ${token}${handOver(sponsor, client, out, options)}`;
}

/** Resolves with the changed client if this operator's approval was the last. Otherwise it ends the command. */
async function propose(
  named: NamedClient,
  client: AdmittedClient,
  request: ReplaceClientKey,
  options: ReplaceOptions & { readonly out: string; readonly output: Output },
): Promise<AdmittedClient> {
  const { sponsor } = named;
  const { out, changeFile, output } = options;
  const change = await changeFor(sponsor, client, request);
  const rest = afterwards(named, client, out, options);
  if (changeFile !== undefined) {
    const draft = await sponsor.swarm.withClient(({ changes }, limits) => changes.prepare(change, limits));
    const written = createChangeFile(changeFile, join(out, 'genesis.json'), { op: 'approve_change', ...draft }, output);
    throw new CliError(EXIT.done, 'WRITTEN', `${written} ${rest}`);
  }
  const outcome = await approve(sponsor, change, await operatorKeyOf(named, options));
  if (outcome.status === 'applied') return (outcome.result as ClientOutcomes['replace_client_key']).client;
  const { exitCode, code, message } = pendingError(pendingMessage(outcome), outcome.id);
  throw new CliError(exitCode, code, `${message} ${rest}`);
}

async function replaceKey(named: NamedClient, given: ReplaceOptions, output: Output): Promise<Report> {
  const { sponsor } = named;
  const before = await clientToReplace(sponsor, named.name);
  const name = fullName(before);
  const options = { ...given, out: given.out ?? `${before.name}-new` };
  const { out } = options;
  const problem = await sponsor.swarm.withClient((swarm, limits) => clientProblem(swarm, before, limits));
  if (problem !== undefined) throw refusal(before, problem);
  const expired = expiryProblem(before);
  if (expired !== undefined) output.warning(`${expired}.`);
  const request = prepareReplacement(sponsor, before, options);
  const isRepeated = before.state === 'admitted' && before.key === request.key;
  const client = isRepeated ? before : await propose(named, before, request, { ...options, output });
  await finishReplacement(sponsor, client, out);
  // The directory may be left from an earlier replacement, and the user may want to replace its key because it leaked.
  if (isRepeated && (options.request === undefined || options.changeFile !== undefined))
    throw new CliError(
      EXIT.no,
      'ALREADY_APPLIED',
      `no key was replaced, because ${name} already has the key of ${out}. To replace that key, pass another --out${options.request === undefined ? '' : ' and a new --request'}. If the client does not use it yet, ${handOver(sponsor, client, out, options)}`,
    );
  const lines = [
    isRepeated
      ? `No key was replaced: ${name} already has the requested key ${client.key}.`
      : `${name} has the new key ${client.key}.`,
    `Now ${handOver(sponsor, client, out, options)}`,
  ];
  return {
    client: name,
    id: client.id,
    key: client.key,
    changed: !isRepeated,
    context: join(out, CONTEXT_FILE),
    lines,
  };
}
