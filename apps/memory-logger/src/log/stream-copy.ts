import { readEntry } from '@concordat/audit-log';
import { DurableStream, type NatsBus } from '@concordat/nats';
import { errorMessage, utf8Bytes, utf8Text } from '@concordat/protocol';
import { type GuardIdentity } from '@concordat/service';
import { type AuditLogFiles } from '@concordat/storage';

/** The dependencies and limits of the log's copy in JetStream. */
export interface StreamCopyOptions {
  readonly identity: Pick<GuardIdentity, 'nodeId' | 'genesis'>;
  readonly bus: Pick<NatsBus, 'connection' | 'stats' | 'status'>;
  readonly files: Pick<AuditLogFiles, 'read' | 'durableSize' | 'chain'>;
  readonly ageMaxMs: number;
  readonly criticalAgeMaxMs: number;
  readonly bytesMax: number;
}

const KINDS = ['decision', 'gap', 'note', 'proof'] as const;
const PAGE = 256;

/**
 * One of the two JetStream streams (ordinary or critical entries), with the index of the first log entry that the
 * stream may lack.
 */
interface Copy {
  readonly stream: DurableStream;
  readonly next: number;
}

/**
 * Publishes a copy of the log to JetStream, on `swarm.byzantine.security.<swarm>.<log>.<kind>`. Critical entries use
 * `critical` as the kind. The local files are authoritative: the copy may be unavailable, and is refilled from the
 * files.
 */
export class StreamCopy {
  private copies: { readonly all: Copy; readonly critical: Copy } | undefined;
  private next = 0;
  private trouble: string | undefined = 'copying has not started';
  /** The number of reconnections to the broker at the time when the copy was last checked. */
  private reconnectsAtLastCheck = 0;

  constructor(private readonly options: StreamCopyOptions) {}

  /** The reason why the copy is missing or may be incomplete, or undefined if the copy is complete. */
  get missing(): string | undefined {
    const { bus } = this.options;
    if (this.trouble !== undefined) return this.trouble;
    if (bus.status() !== 'connected') return 'the broker is unreachable';
    return bus.stats().reconnects === this.reconnectsAtLastCheck
      ? undefined
      : 'the broker was disconnected and may have lost part of the copy';
  }

  /**
   * Copies new entries and entries that the broker has lost. Resolves with false if there was nothing to copy. Never
   * rejects.
   */
  async copy(): Promise<boolean> {
    const before = this.next;
    try {
      const { reconnects } = this.options.bus.stats();
      await this.copyNew((await this.intactCopies()) ?? (await this.open()));
      this.reconnectsAtLastCheck = reconnects;
      this.trouble = undefined;
    } catch (error) {
      this.copies = undefined;
      this.trouble = errorMessage(error);
    }
    return this.next > before;
  }

  /** Returns the open streams if the broker still has every entry that it acknowledged, and undefined otherwise. */
  private async intactCopies(): Promise<StreamCopy['copies']> {
    const { copies } = this;
    if (copies === undefined) return undefined;
    const lost = await Promise.all([copies.all.stream.hasLost(), copies.critical.stream.hasLost()]);
    return lost.includes(true) ? undefined : copies;
  }

  private async copyNew({ all, critical }: NonNullable<StreamCopy['copies']>): Promise<void> {
    const { files, identity } = this.options;
    this.next = Math.max(this.next, files.chain.tree.base.size);
    while (this.next < files.durableSize) {
      const texts = await files.read(this.next, PAGE);
      if (texts.length === 0) return;
      for (const text of texts) {
        const [index, entry] = [this.next, readEntry(text)];
        if (typeof entry !== 'string') {
          const copy = entry.critical ? critical : all;
          const subject = this.subject(entry.critical ? 'critical' : entry.event.kind);
          // A restored log reuses indexes, and the broker would drop those entries as duplicates.
          const id = `${identity.nodeId}:${index}:${entry.at}`;
          // Append strictly in order, so that the last entry in the stream shows how far the copy has progressed.
          if (index >= copy.next) await copy.stream.append(subject, id, utf8Bytes(text));
        }
        this.next++;
      }
    }
  }

  private async open(): Promise<NonNullable<StreamCopy['copies']>> {
    const { identity, bus, ageMaxMs, criticalAgeMaxMs, bytesMax } = this.options;
    const { swarm } = identity.genesis;
    const root = `swarm.byzantine.security.${swarm}.*`;
    const open = async (name: string, kinds: readonly string[], ageMs: number): Promise<Copy> => {
      const subjects = kinds.map((kind) => `${root}.${kind}`);
      const stream = await DurableStream.open(bus, { name: `${name}_${swarm}`, subjects, ageMaxMs: ageMs, bytesMax });
      const last = await Promise.all(kinds.map((kind) => stream.last(this.subject(kind))));
      return { stream, next: Math.max(0, ...(await Promise.all(last.map((bytes) => this.indexAfter(bytes))))) };
    };
    const all = await open('security', KINDS, ageMaxMs);
    const critical = await open('security_critical', ['critical'], criticalAgeMaxMs);
    this.next = Math.min(all.next, critical.next);
    this.copies = { all, critical };
    return this.copies;
  }

  /**
   * Returns the index after the log entry that a stream message contains. Returns 0 if the message is not an entry of
   * this log, which is possible because any broker client can write to the stream.
   */
  private async indexAfter(bytes: Uint8Array | undefined): Promise<number> {
    const text = bytes === undefined ? '' : utf8Text(bytes);
    const entry = readEntry(text);
    if (typeof entry === 'string') return 0;
    const [own] = await this.options.files.read(entry.index, 1);
    return own === text ? entry.index + 1 : 0;
  }

  private subject(kind: string): string {
    const { genesis, nodeId } = this.options.identity;
    return `swarm.byzantine.security.${genesis.swarm}.${nodeId}.${kind}`;
  }
}
