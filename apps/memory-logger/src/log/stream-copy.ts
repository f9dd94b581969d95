import { classOf, type LogEntry, readEntry } from '@concordat/audit-log';
import { DurableStream, type NatsBus } from '@concordat/nats';
import { errorMessage, utf8Bytes, utf8Text } from '@concordat/protocol';
import { type GuardIdentity } from '@concordat/service';
import { type AuditLogFiles } from '@concordat/storage';

/** The dependencies and limits of the log's copy in JetStream. */
export interface StreamCopyOptions {
  readonly identity: Pick<GuardIdentity, 'nodeId' | 'genesis'>;
  readonly bus: Pick<NatsBus, 'connection' | 'stats' | 'status'>;
  readonly files: Pick<AuditLogFiles, 'read' | 'nextIntact' | 'durableSize' | 'chain' | 'archive'>;
  readonly ageMaxMs: number;
  readonly criticalAgeMaxMs: number;
  readonly bytesMax: number;
}

const KINDS = ['decision', 'gap', 'note', 'proof'] as const;
const PAGE = 256;

/** A group of subjects in a JetStream stream, with the index of the first log entry that the group may lack. */
interface Copy {
  readonly stream: DurableStream;
  readonly next: number;
}
type Copies = Readonly<Record<'all' | 'critical' | 'retained', Copy>>;

/**
 * Publishes a copy of the log to JetStream, on `swarm.byzantine.security.<swarm>.<log>.<kind>`. Critical entries use
 * `critical` as the kind, and have their own stream. Operators' changes are also published to that stream, as
 * `retained`, where routine entries cannot displace them. The local files are authoritative: the copy may be
 * unavailable, and is refilled from the files and the archive.
 */
export class StreamCopy {
  private copies: Copies | undefined;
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
  private async intactCopies(): Promise<Copies | undefined> {
    const { copies } = this;
    if (copies === undefined) return undefined;
    const lost = await Promise.all([copies.all.stream.hasLost(), copies.critical.stream.hasLost()]);
    return lost.includes(true) ? undefined : copies;
  }

  private async copyNew(copies: Copies): Promise<void> {
    const { files } = this.options;
    const pruned = files.chain.tree.base.size;
    if (this.next < pruned) {
      const copied = files.archive.select(({ critical, entryClass }) => critical || entryClass === 'change', {
        from: this.next,
      });
      for await (const { index, entry } of copied) if (index < pruned) await this.publish(copies, entry, true);
      this.next = pruned;
    }
    while (this.next < files.durableSize) {
      const texts = await files.read(this.next, PAGE);
      const intact = files.nextIntact(this.next);
      if (texts.length === 0 && intact === this.next) return;
      if (texts.length === 0) this.next = intact;
      for (const text of texts) {
        await this.publish(copies, text, false);
        this.next++;
      }
    }
  }

  private async publish({ all, critical, retained }: Copies, text: string, isArchived: boolean): Promise<void> {
    const entry = readEntry(text);
    if (typeof entry === 'string') return;
    if (entry.critical) return this.append(critical, 'critical', entry, text);
    // Tickets stay out of the critical stream, where they would displace evidence. A message limit per subject is no
    // alternative: with nats-server 2.9, the stream's files keep growing.
    if (classOf(entry.event) === 'change') await this.append(retained, 'retained', entry, text);
    if (!isArchived) await this.append(all, entry.event.kind, entry, text);
  }

  private async append({ stream, next }: Copy, kind: string, { index, at }: LogEntry, text: string): Promise<void> {
    // A restored log reuses indexes, and the broker would drop those entries as duplicates.
    const id = `${this.options.identity.nodeId}:${index}:${at}`;
    // Append strictly in order, so that the last entry in the stream shows how far the copy has progressed.
    if (index >= next) await stream.append(this.subject(kind), id, utf8Bytes(text));
  }

  private async open(): Promise<Copies> {
    const { identity, bus, ageMaxMs, criticalAgeMaxMs, bytesMax } = this.options;
    const { swarm } = identity.genesis;
    const ofAnyLog = (kind: string): string => `swarm.byzantine.security.${swarm}.*.${kind}`;
    const ordinary = await DurableStream.open(bus, {
      name: `security_${swarm}`,
      subjects: KINDS.map(ofAnyLog),
      ageMaxMs,
      bytesMax,
    });
    const longTerm = await DurableStream.open(bus, {
      name: `security_critical_${swarm}`,
      subjects: ['critical', 'retained'].map(ofAnyLog),
      ageMaxMs: criticalAgeMaxMs,
      bytesMax,
    });
    this.copies = {
      all: await this.resume(ordinary, KINDS),
      critical: await this.resume(longTerm, ['critical']),
      retained: await this.resume(longTerm, ['retained']),
    };
    this.next = Math.min(...Object.values(this.copies).map(({ next }) => next));
    return this.copies;
  }

  private async resume(stream: DurableStream, kinds: readonly string[]): Promise<Copy> {
    const last = await Promise.all(kinds.map((kind) => stream.last(this.subject(kind))));
    return { stream, next: Math.max(0, ...(await Promise.all(last.map((bytes) => this.indexAfter(bytes))))) };
  }

  /**
   * Returns the index after the log entry that a stream message contains. Returns 0 if the message is not an entry of
   * this log, which is possible because any broker client can write to the stream.
   */
  private async indexAfter(bytes: Uint8Array | undefined): Promise<number> {
    const text = bytes === undefined ? '' : utf8Text(bytes);
    const entry = readEntry(text);
    if (typeof entry === 'string') return 0;
    const { files } = this.options;
    const own = (await files.read(entry.index, 1))[0] ?? (await files.archive.kept(entry.index, 1))[0]?.entry;
    return own === text ? entry.index + 1 : 0;
  }

  private subject(kind: string): string {
    const { genesis, nodeId } = this.options.identity;
    return `swarm.byzantine.security.${genesis.swarm}.${nodeId}.${kind}`;
  }
}
