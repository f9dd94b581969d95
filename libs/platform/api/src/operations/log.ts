import {
  type DamageStatement,
  type KeptEntry,
  type Placeholder,
  type LogEntry,
  type LogHead,
  type PruningReceipt,
  SEARCHED_KINDS,
  type TicketPage,
} from '@concordat/audit-log';
import type { Signed, SignedAppointment } from '@concordat/guards';
import { z } from 'zod';
import { digest, named, specified, text, texts, unchecked, whole, openEnum, yesNo } from '../answer-fields';
import { NOT_ORDERED } from '../errors';
import { topic } from '../operation';
import { anyText, fields, flag, integer, limit, oneOf } from '../request-fields';

const witnessed = z.object({ log: text, size: whole, root: digest, sequence: whole });
const ofMember = z.object({
  node_id: text,
  executed: whole.describe('The last sequence that this member has executed.'),
});
const batchCertificates = ofMember.extend({
  oldest: whole.describe('The member stores all decisions from this sequence onward.'),
  decisions: z.array(specified('9.11', { epoch: whole, sequence: whole, batch_digest: digest })),
  operator_envelopes: z
    .array(z.object({ sequence: whole, index: whole, envelope: text, path: texts }))
    .exactOptional()
    .describe(
      'The envelopes of these batches with which one operator sets limits or a namespace, each with its Merkle path.',
    ),
});

export const WITNESSES = topic('Audit log', ['member'], {
  list_batch_certificates: {
    summary: 'Lists the certificates of decided batches, without the contents of the batches.',
    role: 'reader',
    http: 'GET /api/v1/cluster/decisions',
    verb: 'cluster.decisions',
    request: fields({ from: integer(1), limit: limit(256) }),
    example: { from: 1 },
    answer: named('BatchCertificates', batchCertificates),
    errors: ['POOL_FULL'],
  },
  list_log_heads: {
    summary: 'Lists the latest head (size and Merkle root) of each audit log that the members have recorded.',
    role: 'reader',
    http: 'GET /api/v1/cluster/log-heads',
    verb: 'cluster.log-heads',
    answer: named('LogHeads', ofMember.extend({ log_heads: z.array(witnessed) })),
  },
  witness_log_head: {
    summary:
      'Submits the head (size and Merkle root) of an audit log, signed by its memory logger. The members record the head, so that a later rewrite of the log is detected.',
    role: 'anybody',
    http: 'POST /api/v1/cluster/log-heads',
    verb: 'cluster.witness',
    document: named('LogGrowth', specified('12.6')),
    answer: named('WitnessedHead', witnessed),
    errors: ['HEAD_REFUSED', 'NOT_EXECUTED', ...NOT_ORDERED],
    waits: true,
  },
});

const archived = whole.describe('The number of entries in the archive, which `kept` lists.');
const damagedRanges = z
  .array(
    z.object({
      from: whole,
      through: whole,
      since: whole.exactOptional().describe('The time of the intact entry before the range.'),
      until: whole.exactOptional().describe('The time of the intact entry after the range.'),
      accepted: yesNo.describe('True if an operator has accepted the loss with an import.'),
    }),
  )
  .exactOptional()
  .describe(
    'The indexes of the entries that the logger can no longer read, with both ends included (specification, 12.11).',
  );
const status = z.object({
  log: text,
  swarm_id: text,
  status: openEnum(['healthy', 'deaf', 'damaged', 'unappointed', 'full', 'behind']).describe(
    '`deaf` means that the memory logger cannot reach the broker.',
  ),
  damage: text.nullable(),
  damaged_ranges: damagedRanges,
  not_logging_because: text.nullable().describe('Why the logger does not log. Null if it keeps up.'),
  size: whole,
  oldest: whole.describe('The index of the oldest entry that has not been pruned.'),
  root: text.nullable(),
  bytes: whole,
  archived,
  archive_bytes: whole.describe('The size of the archived entries with their proofs.'),
  archive_bytes_max: whole
    .exactOptional()
    .describe('The size limit of the archive, or else the size that its disk allows.'),
  audit_retention_days: whole.exactOptional().describe('The number of days for which finished tickets are retained.'),
  dropped_early: z
    .record(z.string(), whole)
    .describe(
      'The number of entries, by class, that a size limit has dropped before their retention time since the logger started.',
    ),
  witnessed: witnessed.nullable(),
  sequence: whole.describe(
    "The last sequence that the memory logger has processed. That batch's log entries are on disk.",
  ),
  copy: text.describe(
    '`kept` if the broker stores a copy of the audit log. Otherwise the reason why there is currently no copy.',
  ),
});

const event = z.looseObject({ kind: text });
const entry = specified<LogEntry>('12.6', { index: whole, at: z.number(), critical: yesNo, event });
const receipts = z.array(unchecked(specified<Signed<PruningReceipt>>('12.6')));
const signedHead = {
  head: unchecked(specified<Signed<LogHead>>('12.6').nullable()),
  appointment: unchecked(specified<SignedAppointment>('12.1')),
  epochs: z
    .unknown()
    .exactOptional()
    .describe('The epoch chain up to a member table that appoints the logger, if the genesis does not.'),
};
const page = z.object({
  format: text,
  swarm_id: text,
  log: text,
  from: whole,
  entries: z.array(entry),
  next: whole.nullable().describe('Pass this as `from` to get the next page. Null on the last page.'),
});
const kept = z.object({ kept: z.array(specified<KeptEntry>('12.6')), receipts });
const damage = { damaged_ranges: damagedRanges };
const ofPage = fields({ from: integer(0).optional(), limit: limit(256), kept: flag });
const term = anyText.max(512, 'must have at most 512 characters').optional();
const period = {
  since: integer(0).optional().describe('The start of the period, in milliseconds since 1970.'),
  until: integer(0).optional().describe('The first millisecond after the period.'),
};
const errors = ['UNKNOWN_ENTRY', 'LOG_DAMAGED'] as const;

export const LOG = topic('Audit log', ['memory-logger'], {
  get_log_status: {
    summary: "Returns the audit log's size and Merkle root, and any problems with the log.",
    role: 'reader',
    http: 'GET /api/v1/log/status',
    verb: 'log.status',
    answer: named('LogStatus', status),
  },
  list_log_entries: {
    summary:
      'Lists audit log entries, by default the newest. With `kept`, lists the archive: the tickets, changes, evidence and reports of pruned files.',
    role: 'reader',
    http: 'GET /api/v1/log/entries',
    verb: 'log.entries',
    request: ofPage,
    example: { limit: 20 },
    answer: named('LogPage', z.union([page.extend(damage), kept.extend(damage)])),
    errors: [...errors, 'FUTURE_CURSOR'],
  },
  search_log: {
    summary: 'Searches the audit log and its archive, and returns one page of entries without proofs, newest first.',
    role: 'reader',
    http: 'GET /api/v1/log/search',
    verb: 'log.entries',
    selectedBy: 'kind',
    request: fields({
      kind: oneOf(SEARCHED_KINDS).describe('`events` selects all but decisions, arguments and repeated reports.'),
      ...period,
      member: term.describe('The node id of a member or guard.'),
      person: term.describe('The name or client id of a voter, agent or operator.'),
      key: term.describe('The key of a ticket that has started or finished.'),
      ticket: integer(1).optional(),
      cause: term.describe('The id of a threat or a proof.'),
      before: integer(0).optional().describe('The `next` of the previous page.'),
      limit: integer(1, 256).default(50),
    }),
    example: { kind: 'threat', member: 'node-3' },
    answer: named(
      'LogSearch',
      z.object({
        log: text,
        entries: z.array(entry),
        next: whole.nullable().describe('Pass this as `before` to get older entries. Null on the last page.'),
        gaps: whole.describe('The number of entries which say that tickets or changes of the period may be missing.'),
        ...damage,
      }),
    ),
    errors: [...errors, 'UNKNOWN_NAME'],
  },
  export_log: {
    summary: 'Exports a page of audit log entries, by default the oldest, with the data needed to verify them.',
    role: 'reader',
    http: 'GET /api/v1/log/export',
    verb: 'log.export',
    request: ofPage,
    example: { from: 0 },
    answer: named(
      'LogExport',
      page.extend({
        entries: z.array(unchecked(entry)),
        placeholders: z
          .array(specified<Placeholder>('12.11', { damaged: digest, index: whole }))
          .exactOptional()
          .describe("The hashes of this page's damaged entries, if there are any."),
        ...signedHead,
        receipts,
        archived,
        damage: unchecked(specified<Signed<DamageStatement>>('12.11'))
          .exactOptional()
          .describe('The damaged ranges, if there are any.'),
      }),
    ),
    errors: [...errors, 'FUTURE_CURSOR'],
  },
  list_log_tickets: {
    summary: 'Searches the audit log and its archive for tickets, and returns one page with its proofs.',
    role: 'reader',
    http: 'GET /api/v1/log/tickets',
    request: fields({
      ...period,
      kind: term,
      key: term,
      approver: term.describe('The name or client id of a voter.'),
      agent: term.describe('The name or client id of the requester or the executor.'),
      from: integer(0)
        .default(0)
        .describe('The `next` of the previous page. The last page has `next` equal to `size`.'),
      size: integer(1).optional().describe("The size in the first page's head."),
      with_open: flag.describe(
        'Also lists open tickets, and earlier ones that ended in the period. The first page states the time that the list covers; omit its `size`, so that the logger catches up first.',
      ),
      with_names: flag.describe(
        'The first page rejects an unknown name. Without `key`, `approver` and `agent`, it has the known names.',
      ),
    }),
    example: { kind: 'pay' },
    answer: named(
      'LogTickets',
      z.object({
        ...signedHead,
        epochs: z.unknown().optional().describe('The whole epoch chain. Only the first page has it.'),
        page: unchecked(specified<Signed<TicketPage>>('12.8')),
        entries: z.array(unchecked(z.object({ entry, path: texts }))),
      }),
    ),
    errors: [...errors, 'UNKNOWN_NAME'],
    waits: true,
  },
  prove_log_entry: {
    summary:
      'Returns a proof that an entry is included in the audit log at a given size. The default is the size in the latest log head that the members recorded.',
    role: 'reader',
    http: 'GET /api/v1/log/prove',
    verb: 'log.prove',
    request: fields({ index: integer(0), size: integer(1).optional() }),
    example: { index: 0 },
    answer: named('EntryProof', unchecked(z.object({ format: text, entry, path: texts, ...signedHead }))),
    errors,
  },
  prove_log_consistency: {
    summary: 'Returns a proof that the audit log at one size extends the log at a smaller size.',
    role: 'reader',
    http: 'GET /api/v1/log/consistency',
    verb: 'log.consistency',
    request: fields({ from: integer(1), to: integer(1).optional() }),
    example: { from: 1 },
    answer: named('Consistency', z.object({ from: whole, to: whole, root_from: text, root_to: text, proof: texts })),
    errors,
  },
  verify_log: {
    summary: 'Rereads the whole audit log and reports whether it is unchanged since it was written.',
    role: 'reader',
    http: 'GET /api/v1/log/verify',
    verb: 'log.verify',
    answer: named('LogVerdict', z.object({ holds: yesNo, reason: text.nullable(), size: whole })),
    errors: ['POOL_FULL'],
    waits: true,
  },
});
