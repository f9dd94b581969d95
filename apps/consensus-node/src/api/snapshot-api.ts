import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { certifiedState } from '@concordat/client/internal';
import { dropOldest } from '@concordat/protocol';
import { encodeDecision } from '@concordat/records';
import { type SnapshotBase } from '../member/initial-state';
import { type MemberPort } from '../member/member-port';

/** The size after which a response takes no further record. */
const RESPONSE_BYTES = 512 * 1024;
/** How many states are kept for downloads, and for how long after the last request. They share unchanged pages. */
const KEPT_MAX = 4;
const KEPT_MS = 60_000;

/** The parts of a member that supply snapshots. */
export type SnapshotSource = Pick<MemberPort, 'swarmId' | 'epochs' | 'snapshotBase' | 'halt'> & {
  readonly decisions: Pick<MemberPort['decisions'], 'read'>;
  state(): { readonly executed: number };
};

const gone = (what: string): ApiError =>
  new ApiError(410, 'SNAPSHOT_GONE', `this member does not have ${what}: start again, or try another member`);

/** Serves snapshots from this member's own data, without a quorum (Spec §7.12). */
export class SnapshotApi {
  /** The states that callers are downloading, least recently used first. New checkpoints do not remove them. */
  private readonly kept = new Map<number, SnapshotBase>();
  private readonly timers = new Map<number, NodeJS.Timeout>();

  constructor(private readonly member: SnapshotSource) {}

  offer(): AnswerOf<'get_snapshot'> {
    const { member } = this;
    const state = member.snapshotBase();
    if (state === undefined) throw gone('a certified state');
    const { certificate, bytes } = state;
    const base = certificate?.sequence ?? 0;
    this.keep(base, state);
    const certified = (certificate && certifiedState(member.epochs, certificate)) ?? null;
    return {
      swarm_id: member.swarmId,
      base,
      sequence: member.state().executed,
      state_bytes: bytes.length,
      certified,
      ...(member.halt?.wasExecuted === true && { incomplete: true }),
    };
  }

  async records(request: InputOf<'list_snapshot_records'>): Promise<AnswerOf<'list_snapshot_records'>> {
    return { records: (await this.read(request)).map((record) => Buffer.from(record).toString('base64url')) };
  }

  private async read({ base, sequence, from }: InputOf<'list_snapshot_records'>): Promise<Uint8Array[]> {
    const state = this.kept.get(base);
    if (state === undefined) throw gone(`the state after sequence ${base}`);
    this.keep(base, state);
    const chunks = Math.ceil(state.bytes.length / RESPONSE_BYTES);
    if (from < chunks) return [state.bytes.subarray(from * RESPONSE_BYTES, (from + 1) * RESPONSE_BYTES)];
    // The decisions precede the pages, because the member may delete decisions during a long download.
    const next = base + 1 + from - chunks;
    if (next > sequence) return pagesFrom(state, next - sequence - 1);
    // After a failed replay, the store contains decisions that this member has not executed.
    if (sequence > this.member.state().executed) throw gone(`decision ${sequence}`);
    const decisions = await this.member.decisions.read(next, sequence, RESPONSE_BYTES);
    if (decisions.length === 0) throw gone(`decision ${next}`);
    return decisions.map((record) => encodeDecision(record));
  }

  private keep(base: number, state: SnapshotBase): void {
    this.forget(base);
    this.kept.set(base, state);
    this.timers.set(base, setTimeout(() => this.forget(base), KEPT_MS).unref());
    dropOldest(this.kept, KEPT_MAX);
  }

  private forget(base: number): void {
    clearTimeout(this.timers.get(base));
    this.timers.delete(base);
    this.kept.delete(base);
  }
}

function pagesFrom({ pages }: SnapshotBase, first: number): Uint8Array[] {
  const records: Uint8Array[] = [];
  for (let bytes = 0; bytes < RESPONSE_BYTES;) {
    const page = pages?.nodes[first + records.length]?.bytes;
    if (page === undefined) break;
    records.push(page);
    bytes += page.length;
  }
  return records;
}
