import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { type CertifiedState } from '@concordat/client';
import {
  type EpochChainJson,
  addSuccessionSignature,
  draftSuccession,
  examineSuccession,
  JOINT_SUCCESSION_FORMAT,
  type JointSuccession,
  must,
  type SuccessionStatus,
} from '@concordat/client/internal';
import { CertificateError } from '@concordat/client/verify';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { type Genesis, type Sequence, swarmId } from '@concordat/protocol';
import { initialStateFor, readSnapshot, type Snapshot } from '@concordat/recovery';
import {
  cellText,
  CliError,
  epochsIn,
  EXIT,
  fetchChain,
  hasFormat,
  primitivesOf,
  readGenesisFile,
  readJson,
  readMemberKey,
  readText,
  usageError,
  type ExitCode,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { pinOf, pinOption } from '../../arguments/epoch-pin';
import { maxEpochAgeOption } from '../../arguments/options';
import { genesisOption } from '../../discovery/parts';
import { apiOf } from '../../member-api';
import { writeJsonOutput } from '../../output/output-file';
import { serverOption, type Session } from '../../session';
import { checkNotInFuture } from '../../snapshot/found-successor';
import { onSnapshot, snapshotIn, trustIn } from '../../snapshot/snapshot-check';
import { describeSuccession, knownChains, type KnownEpochOptions, pinsOf } from '../../verification/succession-check';
import { isOutputStream } from '../../output/output-target';

interface SucceedOptions extends KnownEpochOptions {
  readonly genesis: string;
  readonly successor: string;
  readonly snapshot?: string;
  readonly operatorKey: string;
  readonly out: string;
}

/**
 * Registers `concordat operator sign-succession`, with which operators declare that a new swarm continues a swarm that
 * has permanently lost its quorum.
 */
export function registerSignSuccession(program: Command, session: Session): void {
  program
    .command('sign-succession')
    .description(
      "Sign that a new swarm continues a swarm that has permanently lost its quorum. The old swarm's operators run this command in turn on the same file, each with their own key. It exits with 6 until their number reaches the threshold.",
    )
    .requiredOption('--successor <file>', 'genesis file of the new swarm')
    .requiredOption('--operator-key <file>', "private key file of one of the old swarm's operators")
    .requiredOption('--out <file>', 'succession file to create, or to add the signature to')
    .option('--snapshot <file>', 'snapshot from which the new swarm starts; with it, no member is needed')
    .option('--epochs <file>', "the old swarm's epoch chain, if it is newer than the snapshot")
    .addOption(genesisOption('genesis file of the old swarm'))
    .addOption(maxEpochAgeOption())
    .addOption(pinOption())
    .addOption(serverOption())
    .action(session.action((options: SucceedOptions) => succeed(options, session).catch(refuse)));
}

function refuse(thrown: unknown): never {
  if (!(thrown instanceof CertificateError)) throw thrown;
  throw new CliError(EXIT.no, 'SUCCESSION_REFUSED', `the succession would not be valid: ${cellText(thrown.message)}.`);
}

async function succeed(options: SucceedOptions, session: Session): Promise<ExitCode> {
  const { maxEpochAge, out } = options;
  const genesis = readGenesisFile(options.genesis);
  const successor = readGenesisFile(options.successor);
  const { scheme, publicKey, privateKey } = readMemberKey(options.operatorKey);
  const primitives = primitivesOf(genesis);
  const snapshot = snapshotFor(successor, genesis, options);
  const chains = [...(await knownChains(genesis, options, session)), ...(snapshot ? [snapshot.chain] : [])];
  const begun = draftIn(out);
  let draft = begun;
  if (draft === undefined) {
    const { chain, certified } = snapshot ?? (await fromMember(genesis, options, session));
    const longest = chains.reduce((best, each) => (each.changes.length > best.changes.length ? each : best), chain);
    draft = draftSuccession(longest, certified, successor);
  }
  const before = examineSuccession(draft, genesis, primitives, { maxEpochAge });
  must(
    before.successor_id === swarmId(nativeHash, successor),
    `${out} names another successor, ${before.successor_id}`,
  );
  for (const pin of pinsOf(chains, genesis, pinOf(options, session)))
    examineSuccession(draft, genesis, primitives, { maxEpochAge, pin });
  if (snapshot !== undefined) checkLastEpoch(snapshot, draft.epochs);
  const signed = addSuccessionSignature(draft, before, {
    publicKey,
    sign: signatureSuite(scheme).prepareSigner(privateKey),
  });
  const status = examineSuccession(signed, genesis, primitives, { maxEpochAge });
  const supersedes = (earlier: string): boolean => isDeepStrictEqual(draftIn(earlier), begun);
  writeJsonOutput(out, signed, { output: session.output, supersedes, isPublic: true });
  return printStatus(status, out, session);
}

/** Reads the snapshot, and checks that the successor starts from it. An operator must not sign an unchecked state. */
function snapshotFor({ predecessor }: Genesis, genesis: Genesis, options: SucceedOptions): Snapshot | undefined {
  const { snapshot: file, successor, maxEpochAge } = options;
  if (file === undefined && predecessor === undefined) return undefined;
  if (file === undefined)
    throw usageError(`the swarm of ${successor} starts from a snapshot: pass that file with --snapshot.`);
  if (predecessor === undefined)
    throw usageError(`the swarm of ${successor} starts with an empty state: create it with --from-snapshot ${file}.`);
  return onSnapshot(file, () => {
    const snapshot = readSnapshot(snapshotIn(file), trustIn(genesis, { maxEpochAge }));
    checkNotInFuture(predecessor.stoppedAt, snapshot);
    initialStateFor(predecessor, snapshot);
    return snapshot;
  });
}

/** A snapshot is verified with its own epoch chain. Retired keys could omit the end of their epoch, and add decisions. */
function checkLastEpoch({ genesis, chain, sequence }: Snapshot, known: EpochChainJson): void {
  const { epoch } = epochsIn(known, genesis).at(sequence as Sequence);
  must(
    epoch <= chain.changes.length,
    `the snapshot is forged: the keys of epoch ${chain.changes.length} certified its sequence ${sequence}, which belongs to epoch ${epoch}. Create the successor from another snapshot`,
  );
}

/** Returns the unverified succession that other operators have begun, or undefined if the file does not exist. */
function draftIn(file: string): JointSuccession | undefined {
  if (isOutputStream(file) || !existsSync(file)) return undefined;
  if (hasFormat(readText(file, 'succession'), JOINT_SUCCESSION_FORMAT))
    return readJson(file, 'succession') as JointSuccession;
  throw usageError(`${file} exists, and is not a succession that takes more signatures: choose another --out.`);
}

async function fromMember(
  genesis: Genesis,
  options: SucceedOptions,
  session: Session,
): Promise<{ readonly chain: EpochChainJson; readonly certified: CertifiedState }> {
  const api = apiOf(options, session);
  const { epoch, checkpoint } = (await api.call('get_certified_state')) as CertifiedState;
  return { chain: await fetchChain(api, genesis, options.maxEpochAge), certified: { epoch, checkpoint } };
}

function printStatus({ unsigned, ...content }: SuccessionStatus, file: string, { output }: Session): ExitCode {
  const lacking = content.threshold - content.signed_by.length;
  const holds = lacking <= 0;
  const next = holds
    ? 'The succession is complete.'
    : `Pass ${file} on: ${lacking} more of ${unsigned.join(', ')} must run the same command.`;
  const value = { holds, ...content, successor: content.successor.swarm, ...(!holds && { unsigned }) };
  output.result(value, () => `${describeSuccession(content)}\n${next}`);
  return holds ? EXIT.done : EXIT.pending;
}
