import type { CompactProof, DecisionProof, DecisionVerdict, StableProof } from '@concordat/client/verify';
import { JsonText } from '@concordat/protocol';
import { isSnapshotFile } from '@concordat/recovery';
import {
  checkDecisionText,
  readChain,
  readGenesisFile,
  readSwarmKey,
  readText,
  renderFields,
  usageError,
  type ExitCode,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { checkRecord, isBallotRecord } from '../../ballots/check-record';
import { pinOf, pinOption, type PinOptions } from '../../arguments/epoch-pin';
import { checkEvidence, isEvidence } from '../../verification/evidence-check';
import {
  describeRefusal,
  exitCodeFor,
  type VerificationResult,
  type VerificationData,
  verifyFetchingMissing,
} from '../../verification/verification';
import { maxEpochAgeOption } from '../../arguments/options';
import { apiOf } from '../../member-api';
import { serverOption, type ServerOptions, type Session } from '../../session';
import { checkKeyProof, isKeyProof, printKeyProof } from '../../state/key-proof-check';
import { isSuccession, verifySuccessionFile } from '../../verification/succession-check';
import { checkSignedText } from '../../verification/swarm-key-check';
import { checkReceipt, checkReceiptArguments, isReceipt, printReceipt } from '../../ticket/receipt-check';
import { readArguments } from '../../ticket/user-input';
import { printRecordVerdict } from '../coordination/ballot';
import { printEvidenceVerdict } from './evidence';
import { checkSnapshot, printSnapshot, snapshotIn, trustIn } from '../../snapshot/snapshot-check';

interface VerifyOptions extends ServerOptions, PinOptions {
  readonly genesis: string;
  readonly epochs?: string;
  readonly swarmKey?: string;
  readonly argumentsFile?: string;
  readonly maxEpochAge: number;
}

const ONLY_FOR_RECEIPTS = '--arguments-file applies only to a ticket receipt.';

/**
 * Registers `concordat verify FILE`, which verifies signed files and trusts only the genesis. Exits with 0 if the file
 * is valid, 1 if it is invalid, and 4 if verification needs more input.
 */
export function registerVerify(program: Command, session: Session): void {
  program
    .command('verify')
    .description(
      'Verify a signed file offline, against a trusted genesis: a decision certificate, a ticket receipt, a state proof, evidence, a ballot record, a snapshot or a succession.',
    )
    .argument(
      '<file>',
      'file written by `decide --cert`, `ticket receipt`, `state get --proof`, `audit evidence --out FILE.json`, `ballot tally --out`, `operator snapshot save` or `operator sign-succession`',
    )
    .addOption(genesisOption())
    .option(
      '--epochs <file>',
      'epoch chain, as written by `concordat audit epochs --out`; needed for a file signed after epoch 0',
    )
    .option(
      '--swarm-key <file>',
      'swarm key, as written by `concordat audit swarm-key --out`; needed for a compact certificate',
    )
    .option(
      '--arguments-file <file>',
      'also verify that a ticket receipt is for the arguments in this JSON file; not for private arguments',
    )
    .addOption(maxEpochAgeOption())
    .addOption(pinOption())
    .addOption(
      serverOption('member from which to fetch the epoch chain or the swarm key, if one is needed and not given'),
    )
    .action(session.action((file: string, options: VerifyOptions) => verify(file, options, session)));
}

async function verify(file: string, options: VerifyOptions, session: Session): Promise<ExitCode> {
  const { epochs, maxEpochAge, swarmKey } = options;
  const pin = pinOf(options, session);
  if (isSnapshotFile(snapshotIn(file))) {
    if (options.argumentsFile !== undefined) throw usageError(ONLY_FOR_RECEIPTS);
    return printSnapshot(checkSnapshot(file, trustIn(readGenesisFile(options.genesis), { maxEpochAge, pin })), session);
  }
  const [text, genesis] = [readText(file, 'certificate'), readGenesisFile(options.genesis)];
  if (options.argumentsFile !== undefined && !isReceipt(text)) throw usageError(ONLY_FOR_RECEIPTS);
  if (isSuccession(text)) return verifySuccessionFile(text, genesis, options, session);
  const inputs = {
    across: { maxEpochAge, pin, ...(epochs === undefined ? {} : { chain: readChain(epochs) }) },
    ...(swarmKey === undefined ? {} : { swarmKey: readSwarmKey(swarmKey) }),
  };
  const verified = <V extends VerificationResult>(check: (by: VerificationData) => V): Promise<V> =>
    verifyFetchingMissing(check, inputs, () => apiOf(options, session), genesis);
  if (isEvidence(text))
    return printEvidenceVerdict(
      await verified(({ across }) => checkEvidence(Buffer.from(text), genesis, across)),
      session,
    );
  if (isKeyProof(text))
    return printKeyProof(await verified(({ across }) => checkKeyProof(text, genesis, across)), session);
  if (isReceipt(text)) {
    const receipt = await verified(({ across }) => checkReceipt(text, genesis, across));
    return printReceipt(checkReceiptArguments(receipt, await readArguments(options)), session);
  }
  if (isBallotRecord(text))
    return printRecordVerdict(await verified(({ across }) => checkRecord(text, genesis, across)), session);
  const verdict = await verified(({ across, swarmKey: key }) =>
    key === undefined ? checkDecisionText(text, genesis, across) : checkSignedText(text, key, genesis, across),
  );
  session.output.result(withOriginalValue(verdict), () => describeVerdict(verdict));
  return exitCodeFor(verdict);
}

type Verdict = DecisionVerdict | CompactProof | StableProof;

/** Returns the verdict with the decided value as its original JSON text, so that it is printed exactly as proposed. */
const withOriginalValue = (verdict: Verdict): object =>
  'value_text' in verdict ? { ...verdict, decided_value: new JsonText(verdict.value_text) } : verdict;

const written = (text: string | undefined, value: unknown): unknown =>
  text === undefined ? value : new JsonText(text);

function describeVerdict(verdict: Verdict): string {
  if (!verdict.holds) return describeRefusal('The certificate', verdict);
  if ('state_digest' in verdict) {
    const { epoch, sequence, state_digest: digest } = verdict;
    return `The certificate is valid: the state after sequence ${sequence} of epoch ${epoch} is stable.\n${renderFields([['state', digest]])}`;
  }
  const { sequence, epoch } = verdict;
  const fields = renderFields([
    ['swarm', `${verdict.swarm} (${verdict.swarm_id})`],
    ['proposal', verdict.proposal_id],
    ['value', written(verdict.value_text, verdict.decided_value)],
    ['category', verdict.category],
    ['priority', verdict.priority],
    ['proposer', verdict.proposer],
    ['metadata', written(verdict.metadata_text, verdict.metadata)],
    ['signed by', `${verdict.signed_by.kind} ${verdict.signed_by.id}`],
    ['decided', `sequence ${sequence}, ${'view' in verdict ? `view ${verdict.view}, ` : ''}epoch ${epoch}`],
    ...(epoch === verdict.trusted_epoch
      ? []
      : [['trusted', `epoch ${verdict.trusted_epoch}, where verification started`] as [string, unknown]]),
    ...provedBy(verdict),
  ]);
  return `The certificate is valid: a quorum decided this.\n${fields}`;
}

const provedBy = (verdict: DecisionProof | CompactProof): [string, unknown][] =>
  'key_epoch' in verdict
    ? [['signed with', `the swarm's key of epoch ${verdict.key_epoch}`]]
    : [
        ['committed by', verdict.committed_by],
        ['weight', `${verdict.weight} (a quorum needs ${verdict.quorum_weight})`],
      ];
