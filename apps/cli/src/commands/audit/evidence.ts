import { type AnswerOf } from '@concordat/api';
import type { AcrossEpochs, EvidenceVerdict } from '@concordat/client/verify';
import { fileText } from '@concordat/crypto';
import { fromBase64Url, type Genesis } from '@concordat/protocol';
import {
  CliError,
  EXIT,
  fetchChain,
  readBytes,
  readChain,
  readGenesisFile,
  renderFields,
  renderTable,
  usageError,
  type ExitCode,
  type HttpApi,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { checkEvidence, evidenceBytes, readableEvidence } from '../../verification/evidence-check';
import {
  describeRefusal,
  exitCodeFor,
  type VerificationData,
  verifyFetchingMissing,
} from '../../verification/verification';
import { maxEpochAgeOption, subjectToken } from '../../arguments/options';
import { apiOf } from '../../member-api';
import { writeOutput } from '../../output/output-file';
import { serverOption, type ServerOptions, type Session } from '../../session';
import { isOutputStream } from '../../output/output-target';

type EvidenceEntry = AnswerOf<'list_evidence'>['evidence'][number];

/**
 * The maximum number of result pages to fetch. This is enough for one proof of each kind against each of 1,000 members.
 */
const PAGES_MAX = 100;

interface EvidenceOptions extends ServerOptions {
  readonly nodeId?: string;
  readonly genesis: string;
  readonly epochs?: string;
  readonly maxEpochAge: number;
  readonly file?: string;
  readonly out?: string;
}

/** The maximum size of an evidence file. Valid evidence is always smaller. */
const PROOF_BYTES_MAX = 256 * 1024 * 1024;

/**
 * Registers `concordat audit evidence [ID]`, which lists, fetches and verifies evidence of misbehaviour. Exits with 1
 * if the evidence is invalid.
 */
export function registerEvidence(program: Command, session: Session): void {
  program
    .command('evidence')
    .description(
      'List the evidence of misbehaviour that a member has stored. With an id or --file, verify one piece of evidence against a trusted genesis.',
    )
    .argument('[id]', 'id of the evidence to verify, as shown in the list')
    .option('--node-id <id>', 'list only the evidence against this member', subjectToken)
    .option(
      '--out <file>',
      'save the evidence, for `concordat member isolate --evidence`; as JSON if the name ends with .json',
    )
    .option('--file <file>', 'verify the evidence in this file offline, instead of fetching it from a member')
    .option('--epochs <file>', 'with --file: the epoch chain, as written by `concordat audit epochs --out`')
    .addOption(genesisOption())
    .addOption(maxEpochAgeOption())
    .addOption(serverOption())
    .action(
      session.action((id: string | undefined, options: EvidenceOptions) => {
        if (options.file !== undefined) return checkFile(options.file, id, options, session);
        const api = apiOf(options, session);
        return id === undefined ? list(api, options, session) : check(api, id, options, session);
      }),
    );
}

/** Fetches the evidence that a member has stored, optionally only the evidence against `nodeId`. */
async function listProofs(api: HttpApi, nodeId?: string): Promise<EvidenceEntry[]> {
  const found: EvidenceEntry[] = [];
  let after: string | undefined;
  for (let page = 0; page < PAGES_MAX; page++) {
    const { evidence, next } = await api.call('list_evidence', { node_id: nodeId, after });
    found.push(...evidence);
    if (next === null) return found;
    after = next;
  }
  throw new CliError(
    EXIT.no,
    'EVIDENCE_REFUSED',
    `${api.server} lists more evidence than a member can store: ask another member with --server.`,
  );
}

async function list(api: HttpApi, { nodeId, out }: EvidenceOptions, session: Session): Promise<ExitCode> {
  if (out !== undefined) throw usageError('--out writes one piece of evidence: specify its id.');
  const entries = await listProofs(api, nodeId);
  session.output.result(entries, () => describeList(entries));
  return EXIT.done;
}

async function check(api: HttpApi, id: string, options: EvidenceOptions, session: Session): Promise<ExitCode> {
  const genesis = readGenesisFile(options.genesis);
  const proof = Buffer.from(fromBase64Url((await api.call('get_evidence', { id })).proof));
  const across = await acrossEpochs(api, genesis, options.maxEpochAge);
  const verdict = checkEvidence(proof, genesis, across);
  if (verdict.holds) await save(proof, genesis, across, options, session);
  return printEvidenceVerdict({ id, bytes: proof.length, ...verdict }, session);
}

/** Writes valid evidence to the file of `--out`, if there is one. */
async function save(
  proof: Buffer,
  genesis: Genesis,
  across: AcrossEpochs,
  { out }: EvidenceOptions,
  { output }: Session,
): Promise<void> {
  if (out === undefined) return;
  const bytes = await evidenceBytes(proof, genesis, () => Promise.resolve(across));
  const isJson = out.endsWith('.json') || isOutputStream(out);
  writeOutput(out, isJson ? readableEvidence(bytes, genesis, across) : bytes, { output });
}

async function checkFile(
  file: string,
  id: string | undefined,
  options: EvidenceOptions,
  session: Session,
): Promise<ExitCode> {
  if (id !== undefined) throw usageError('pass either an id or --file, not both.');
  const { epochs, maxEpochAge } = options;
  const proof = readProof(file);
  const across = { maxEpochAge, ...(epochs === undefined ? {} : { chain: readChain(epochs) }) };
  const genesis = readGenesisFile(options.genesis);
  let used: AcrossEpochs = across;
  const verify = (by: VerificationData): EvidenceVerdict => checkEvidence(proof, genesis, (used = by.across));
  const verdict = await verifyFetchingMissing(verify, { across }, () => apiOf(options, session), genesis);
  if (verdict.holds) await save(proof, genesis, used, options, session);
  return printEvidenceVerdict({ bytes: proof.length, ...verdict }, session);
}

/**
 * Reads an evidence file. Returns binary evidence unchanged, and JSON evidence as UTF-8, whichever encoding the file
 * uses.
 */
function readProof(file: string): Buffer {
  const bytes = readBytes(file, 'evidence', PROOF_BYTES_MAX);
  try {
    const text = fileText(bytes).trimStart();
    return text.startsWith('{') ? Buffer.from(text) : bytes;
  } catch {
    // The file is not text, so treat it as binary evidence.
    return bytes;
  }
}

/** Fetches a member's epoch chain, in the form that evidence verification needs. Rejects with a CliError on failure. */
async function acrossEpochs(api: HttpApi, genesis: Genesis, maxEpochAge?: number): Promise<AcrossEpochs> {
  const chain = await fetchChain(api, genesis, maxEpochAge);
  return { chain, maxEpochAge: chain.changes.length };
}

/** Prints the result of verifying evidence, and returns the matching exit code. */
export function printEvidenceVerdict(
  verdict: EvidenceVerdict & { readonly id?: string; readonly bytes?: number },
  session: Session,
): ExitCode {
  session.output.result(verdict, () => describeEvidence(verdict));
  return exitCodeFor(verdict);
}

/**
 * Reads binary or JSON evidence from a file, and returns the bytes that an isolate operation requires. Rejects with a
 * CliError on failure.
 */
export function proofIn(file: string, api: HttpApi, genesisFile: string): Promise<Uint8Array> {
  const genesis = readGenesisFile(genesisFile);
  return evidenceBytes(readProof(file), genesis, () => acrossEpochs(api, genesis));
}

/**
 * Fetches the newest evidence against `nodeId`. Evidence can justify an isolation only for a limited number of epochs,
 * so the newest is the best choice. Rejects with a CliError if the contacted member has no evidence against `nodeId`.
 */
export async function newestProof(api: HttpApi, nodeId: string): Promise<Uint8Array> {
  const [newest] = (await listProofs(api, nodeId)).sort((a, b) => b.epoch - a.epoch);
  if (newest === undefined)
    throw new CliError(EXIT.no, 'NO_EVIDENCE', `${api.server} has no evidence against ${nodeId}.`);
  return fromBase64Url((await api.call('get_evidence', { id: newest.id })).proof);
}

const describeList = (entries: readonly EvidenceEntry[]): string =>
  entries.length === 0
    ? 'No evidence is stored.'
    : renderTable(
        ['node', 'kind', 'message', 'epoch', 'view', 'sequence', 'id'],
        entries.map((each) => [each.node_id, each.kind, each.message, each.epoch, each.view, each.sequence, each.id]),
      );

function describeEvidence(verdict: EvidenceVerdict): string {
  if (!verdict.holds) return describeRefusal('The evidence', verdict);
  const fields = renderFields([
    ['node', verdict.node_id],
    ['kind', verdict.kind],
    ['message', verdict.message],
    ['messages signed for', `sequence ${verdict.sequence}, view ${verdict.view}, epoch ${verdict.epoch}`],
    ['this evidence', `can isolate the member in epoch ${verdict.epoch} or ${verdict.epoch + 1}`],
  ]);
  return `The evidence is valid: the member signed contradictory messages.\n${fields}`;
}
