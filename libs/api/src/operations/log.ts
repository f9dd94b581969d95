import type { KeptEntry, LogEntry, LogHead, PruningReceipt } from '@concordat/audit-log';
import type { Signed, SignedAppointment } from '@concordat/guards';
import { z } from 'zod';
import { digest, named, specified, text, texts, unchecked, whole, word, yesNo } from '../answer-fields';
import { NOT_ORDERED } from '../errors';
import { topic } from '../operation';
import { fields, flag, integer, limit } from '../request-fields';

const witnessed = z.object({ log: text, size: whole, root: digest, sequence: whole });
const ofMember = z.object({ node_id: text, executed: whole.describe('The last sequence that it executed.') });
const batchCertificates = ofMember.extend({
  oldest: whole.describe('Sequence from which on it has all decisions.'),
  decisions: z.array(specified('9.11', { epoch: whole, sequence: whole, batch_digest: digest })),
});

export const WITNESSES = topic('The log', ['member'], {
  list_batch_certificates: {
    summary: 'Certificates of whole batches, without what is in them.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/decisions',
    verb: 'cluster.decisions',
    request: fields({ from: integer(1), limit: limit(256) }),
    example: { from: 1 },
    answer: named('BatchCertificates', batchCertificates),
    errors: ['POOL_FULL'],
  },
  list_log_heads: {
    summary: "The last witnessed head of each guard's log.",
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/log-heads',
    verb: 'cluster.log-heads',
    answer: named('LogHeads', ofMember.extend({ log_heads: z.array(witnessed) })),
  },
  witness_log_head: {
    summary: 'Has the members witness the head of a log, signed by its logger.',
    since: '0.1.0',
    role: 'anybody',
    http: 'POST /api/v1/cluster/log-heads',
    verb: 'cluster.witness',
    document: named('LogGrowth', specified('12.6')),
    answer: named('WitnessedHead', witnessed),
    errors: ['HEAD_REFUSED', 'NOT_EXECUTED', ...NOT_ORDERED],
    waits: true,
  },
});

const status = z.object({
  log: text,
  swarm_id: text,
  status: word(['healthy', 'deaf', 'damaged']).describe('`deaf`: the logger does not reach the broker.'),
  damage: text.nullable(),
  size: whole,
  oldest: whole.describe('First entry that is still here.'),
  root: text.nullable(),
  bytes: whole,
  witnessed: witnessed.nullable(),
  sequence: whole.describe("The members' last decision that was looked at: what it holds is on the disk."),
  copy: text.describe("`kept`, or why the swarm's memory has no copy now."),
});

const event = z.looseObject({ kind: text });
const entry = specified<LogEntry>('12.6', { index: whole, at: z.number(), critical: yesNo, event });
const receipts = z.array(unchecked(specified<Signed<PruningReceipt>>('12.6')));
const signedHead = {
  head: unchecked(specified<Signed<LogHead>>('12.6').nullable()),
  appointment: unchecked(specified<SignedAppointment>('12.1')),
};
const page = z.object({
  format: text,
  swarm_id: text,
  log: text,
  from: whole,
  entries: z.array(entry),
  next: whole.nullable().describe('`from` of the next page; null after the last.'),
});
const kept = z.object({ kept: z.array(specified<KeptEntry>('12.6')), receipts });
const ofPage = fields({ from: integer(0).optional(), limit: limit(256), kept: flag });
const errors = ['UNKNOWN_ENTRY', 'LOG_DAMAGED'] as const;

export const LOG = topic('The log', ['memory-logger'], {
  get_log_status: {
    summary: "The log's size and root, and what is wrong with it.",
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/log/status',
    verb: 'log.status',
    answer: named('LogStatus', status),
  },
  list_log_entries: {
    summary: 'A page of entries, by default the newest; with `kept`, critical ones of dropped files.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/log/entries',
    verb: 'log.entries',
    request: ofPage,
    example: { limit: 20 },
    answer: named('LogPage', z.union([page, kept])),
    errors: [...errors, 'FUTURE_CURSOR'],
  },
  export_log: {
    summary: 'A page of entries, by default the oldest, with what it is checked with.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/log/export',
    verb: 'log.export',
    request: ofPage,
    example: { from: 0 },
    answer: named('LogExport', page.extend({ entries: z.array(unchecked(entry)), ...signedHead, receipts })),
    errors: [...errors, 'FUTURE_CURSOR'],
  },
  prove_log_entry: {
    summary: 'Proves that an entry stands in the log of a size, by default the last witnessed.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/log/prove',
    verb: 'log.prove',
    request: fields({ index: integer(0), size: integer(1).optional() }),
    example: { index: 0 },
    answer: named('EntryProof', unchecked(z.object({ format: text, entry, path: texts, ...signedHead }))),
    errors,
  },
  prove_log_consistency: {
    summary: 'Proves that the log of one size has grown from that of a smaller one.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/log/consistency',
    verb: 'log.consistency',
    request: fields({ from: integer(1), to: integer(1).optional() }),
    example: { from: 1 },
    answer: named('Consistency', z.object({ from: whole, to: whole, root_from: text, root_to: text, proof: texts })),
    errors,
  },
  verify_log: {
    summary: 'Reads the whole log again, and says whether it is the one that was written.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/log/verify',
    verb: 'log.verify',
    answer: named('LogVerdict', z.object({ holds: yesNo, reason: text.nullable(), size: whole })),
    errors: ['POOL_FULL'],
    waits: true,
  },
});
