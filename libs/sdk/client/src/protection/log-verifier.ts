import {
  baseOf,
  ChainVerifier,
  type ChainError,
  type DamagedRange,
  FIRST,
  isCovered,
  isProvenBy,
  type KeptEntry,
  type KnownHeads,
  parseLogName,
  placeholderIn,
  readEntry,
  type RestoreGap,
  restoreGapIn,
  RESTORES_MAX,
  validateGaps,
  validateReceipts,
} from '@concordat/audit-log';
import { isSignedByItsKey } from '@concordat/guards';
import { type Genesis, swarmId } from '@concordat/protocol';
import { type AcrossEpochs } from '../epochs/epoch-chain';
import { CertificateError } from '../json/json-fields';
import { must } from '../verdict';
import type { VerifierPrimitives } from '../verifier';
import { type LogHeader, type LogItem, RECEIPTS_MAX } from './log-text';
import { checkHead } from './verify-head';

/**
 * The content of a valid audit log: it contains every entry that the logger wrote from index `oldest` up to `size`,
 * except those in `damaged_ranges`.
 */
export interface LogProof {
  readonly holds: true;
  readonly log: string;
  readonly oldest: number;
  readonly size: number;
  readonly root: string;
  /**
   * The number of archived entries before `oldest`, if any. Each is proven to be part of the log, but nothing proves
   * that the archive is complete.
   */
  readonly archived?: number;
  /**
   * Present if the log was restored from an export that lacked witnessed entries: the number of such restores. The
   * members' heads then no longer prove that the entries before the last gap are unchanged; only your `heads` do.
   */
  readonly restores?: number;
  /** The gaps of those restores, oldest first, unless their entries were pruned. */
  readonly gaps?: readonly RestoreGap[];
  /** Present if the log is incomplete because the logger could no longer read these entries (Spec §12.11). */
  readonly damaged_ranges?: readonly DamagedRange[];
}

const invalidEntry = ({ index, reason }: ChainError): CertificateError =>
  new CertificateError(`entry ${String(index)}: ${reason}`);

/**
 * Verifies an audit log one item at a time, and stores none of them. A file starts with `addHeader`. A download gets
 * its header last, and uses `addReceipts` and `beginEntries` instead. Nothing is proven until `finish` returns. Every
 * method throws a CertificateError if the log is invalid.
 */
export class LogVerifier {
  private receipts: LogHeader['receipts'] = [];
  private checkedHeader: LogHeader | undefined;
  private chain: ChainVerifier | undefined;
  private archived = 0;
  private lastArchived = -1;
  private readonly archivedGaps: RestoreGap[] = [];
  private laterGaps: RestoreGap[] = [];
  /** The runs of entries that have placeholders. */
  private omitted: { readonly from: number; through: number }[] = [];

  constructor(
    private readonly genesis: Genesis,
    private readonly primitives: VerifierPrimitives,
    private readonly across: AcrossEpochs,
  ) {}

  /** Verifies the header of a file. The entries will be compared with `heads`. */
  addHeader(header: LogHeader, heads: KnownHeads): void {
    this.addReceipts(header.receipts);
    this.checkHeader(header);
    this.beginEntries(heads);
  }

  /** Adds later pruning receipts. The entries that are not archived must then begin again. */
  addReceipts(receipts: LogHeader['receipts']): void {
    this.receipts = [...this.receipts, ...receipts];
    must(this.receipts.length <= RECEIPTS_MAX, `receipts: there are more than ${String(RECEIPTS_MAX)}`);
    this.checkedHeader = undefined;
    this.chain = undefined;
  }

  /** Expects the entries after the last receipt, which will be compared with `heads`. */
  beginEntries(heads: KnownHeads): void {
    const { hash } = this.primitives;
    const last = this.receipts.at(-1);
    const base = last === undefined ? FIRST : baseOf(hash, last.value);
    must(typeof base !== 'string', 'receipts: the fields of the last pruning receipt are inconsistent with each other');
    this.chain = new ChainVerifier(hash, heads, base);
    this.laterGaps = [];
    this.omitted = [];
  }

  add(item: LogItem): void {
    if (typeof item === 'string') this.addEntry(item);
    else this.addArchived(item);
  }

  /** Verifies that the header is genuine, and covers exactly what was added. */
  finish(header: LogHeader): LogProof {
    if (header !== this.checkedHeader) this.checkHeader(header);
    const { log, size, root } = header.head.value;
    const verdict = this.begunChain().finish({ size, root });
    if (!verdict.holds) throw invalidEntry(verdict);
    must(verdict.size === size, `the log has ${String(verdict.size)} entries, but its head covers ${String(size)}`);
    const { archived = 0 } = header;
    must(this.archived === archived, `the log has ${String(this.archived)} of ${String(archived)} archived entries`);
    const oldest = this.receipts.at(-1)?.value.size ?? 0;
    const gaps = [...this.archivedGaps, ...this.laterGaps];
    const ranges = header.damage?.value.ranges ?? [];
    const unstated = this.omitted.find(({ from, through }) => !isCovered(ranges, from, through));
    must(
      unstated === undefined,
      `entry ${String(unstated?.from)} is omitted, but the logger has not stated it as damaged`,
    );
    const error = validateGaps(
      log,
      gaps,
      oldest > 0,
      this.omitted.length > 0 || ranges.some(({ from }) => from < oldest),
    );
    must(error === undefined, error ?? '');
    const { restores } = parseLogName(log);
    return {
      holds: true,
      log,
      oldest,
      size,
      root,
      ...(archived > 0 && { archived }),
      ...(restores > 0 && { restores, gaps }),
      ...(ranges.length > 0 && { damaged_ranges: ranges }),
    };
  }

  private begunChain(): ChainVerifier {
    must(this.chain !== undefined, 'the entries do not follow the last pruning receipt');
    return this.chain;
  }

  private addEntry(text: string): void {
    const placeholder = placeholderIn(text);
    const error = this.begunChain().add(placeholder ?? text);
    if (error !== undefined) throw invalidEntry(error);
    const run = this.omitted.at(-1);
    if (placeholder === undefined) collectGap(text, this.laterGaps);
    else if (run?.through === placeholder.index - 1) run.through++;
    else this.omitted.push({ from: placeholder.index, through: placeholder.index });
  }

  private addArchived(kept: KeptEntry): void {
    const name = `archived entry ${String(kept.index)}`;
    must(kept.index > this.lastArchived, `${name} is repeated or out of order`);
    must(isProvenBy(this.primitives.hash, this.receipts, kept), `${name} does not match the root of a pruning receipt`);
    const entry = readEntry(kept.entry);
    must(typeof entry !== 'string' && entry.index === kept.index, `${name} is malformed`);
    this.archived++;
    this.lastArchived = kept.index;
    collectGap(kept.entry, this.archivedGaps);
  }

  private checkHeader(header: LogHeader): void {
    const { genesis, primitives, receipts } = this;
    const { head } = header;
    checkHead(header, genesis, primitives, this.across);
    const id = swarmId(primitives.hash, genesis);
    must(header.swarm_id === id, 'swarm_id does not match the genesis');
    const { damage } = header;
    must(
      damage === undefined ||
        (damage.key === head.key &&
          damage.value.root === head.value.root &&
          isSignedByItsKey('log-damage', id, damage, primitives.verifySignature)),
      'damage: the logger has not signed these ranges for this log',
    );
    for (const receipt of receipts) {
      must(
        receipt.key === head.key && parseLogName(receipt.value.log).logger === parseLogName(head.value.log).logger,
        'receipts: a receipt belongs to another logger or log',
      );
      must(
        isSignedByItsKey('log-pruning', id, receipt, primitives.verifySignature),
        'receipts: a signature is invalid',
      );
    }
    const error = validateReceipts(
      primitives.hash,
      receipts.map(({ value }) => value),
    );
    must(error === undefined, error ?? '');
    this.checkedHeader = header;
  }
}

/** One gap above the limit is enough to make the log invalid, so further gaps are not stored. */
function collectGap(text: string, gaps: RestoreGap[]): void {
  const gap = restoreGapIn(text);
  if (gap !== undefined && gaps.length <= RESTORES_MAX) gaps.push(gap);
}
