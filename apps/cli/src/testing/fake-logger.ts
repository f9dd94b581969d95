import { LogChain, type LogHead, pruningReceipt, signHead } from '@concordat/audit-log';
import { LOG_FORMAT } from '@concordat/client/internal';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint } from '@concordat/guards';
import { nodeId, swarmId } from '@concordat/protocol';
import { RECENT_RECEIPTS } from '@concordat/storage';
import { createGenesis } from '@concordat/tooling';
import { FakeServer } from '@concordat/tooling/testing';

const suite = signatureSuite('ed25519');
const { publicKey, privateKey } = suite.generate();
/** One key serves as the operator's and as the logger's. */
const signer = { publicKey, sign: suite.prepareSigner(privateKey) };
const members = [{ nodeId: nodeId('n0'), publicKey: suite.generate().publicKey }];
/** The genesis of every FakeLogger. */
export const LOGGER_GENESIS = createGenesis({ swarm: 'test', scheme: 'ed25519', members, operators: [publicKey] });
const id = swarmId(nativeHash, LOGGER_GENESIS);
const appointment = appoint(id, { nodeId: 'logger', role: 'memory-logger', publicKey, until: 1 }, signer);

interface Answer {
  readonly status?: number;
  readonly body: unknown;
}

/** Returns an error response. */
export const refused = (status: number, code: string): Answer => ({ status, body: { error: { code, message: code } } });

/** A memory logger with a valid log, which also responds as the member that witnesses the log. */
export class FakeLogger {
  readonly texts: string[] = [];
  pageLength = 1;
  /** Runs before each request for a page, and may replace the response. */
  onRequest: (count: number) => Answer | undefined = () => undefined;
  /** Fields that replace those of each exported page. */
  overrides: object = {};
  isArchived: (index: number) => boolean = () => true;
  /** The number of archived entries that were sent. */
  archivedSent = 0;
  private requests = 0;
  private readonly whole = new LogChain(nativeHash);
  private readonly remaining = new LogChain(nativeHash);
  private readonly receipts: ReturnType<typeof pruningReceipt>[] = [];

  append(count: number, text = 'é\u2028😀'): this {
    const event = { kind: 'note', subject: 'response', speaker: 'guard', note: { text } } as const;
    for (let added = 0; added < count; added++) {
      this.texts.push(this.whole.append(event, 1, false));
      this.remaining.append(event, 1, false);
    }
    return this;
  }

  prune(size: number): this {
    this.receipts.push(pruningReceipt(id, 'logger', this.remaining, { size, at: 1 }, signer));
    this.remaining.tree.forget(size);
    return this;
  }

  listen(): Promise<FakeServer> {
    const paged =
      (respond: (from: number | undefined, limit: number) => Answer) =>
      ({ url }: { readonly url: string }): Answer => {
        const query = new URLSearchParams(url.split('?')[1]);
        const limit = Math.min(this.pageLength, Number(query.get('limit') ?? Infinity));
        return (
          this.onRequest(this.requests++) ?? respond(query.has('from') ? Number(query.get('from')) : undefined, limit)
        );
      };
    return FakeServer.listen({
      'GET /api/v1/log/export': paged((from, limit) => this.exported(from ?? this.oldest, limit)),
      'GET /api/v1/log/entries': paged((from, limit) => this.archived(from ?? 0, limit)),
      'GET /api/v1/log/status': () => ({ body: { oldest: this.oldest } }),
      'GET /api/v1/cluster/log-heads': () => ({
        body: { log_heads: [{ ...this.head(this.whole.size), sequence: 1 }] },
      }),
    });
  }

  private get oldest(): number {
    return this.remaining.tree.base.size;
  }

  private head(size: number): LogHead {
    return { log: 'logger', size, root: this.whole.tree.root(size).toHex() };
  }

  private exported(from: number, limit: number): Answer {
    if (from < this.oldest) return refused(404, 'UNKNOWN_ENTRY');
    const entries = this.texts.slice(from, from + limit).map((text) => JSON.parse(text) as unknown);
    const end = from + entries.length;
    const page = {
      format: LOG_FORMAT,
      swarm_id: id,
      log: 'logger',
      from,
      entries,
      next: end < this.whole.size ? end : null,
    };
    const proofs = {
      head: signHead(id, this.head(end), signer),
      appointment,
      receipts: this.receipts.slice(-RECENT_RECEIPTS),
    };
    return { body: JSON.stringify({ ...page, ...proofs, archived: this.oldest, ...this.overrides }) };
  }

  private archived(from: number, limit: number): Answer {
    const { size, root } = this.head(this.oldest);
    const kept = [...this.texts.entries()]
      .filter(([index]) => index >= from && index < size && this.isArchived(index))
      .slice(0, limit)
      .map(([index, entry]) => ({
        size,
        root,
        index,
        entry,
        path: this.whole.tree.path(index, size).map((bytes) => bytes.toHex()),
      }));
    this.archivedSent += kept.length;
    return { body: JSON.stringify({ kept, receipts: this.receipts.slice(-1) }) };
  }
}
