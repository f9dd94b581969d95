import {
  asciiBytes,
  createEpochTable,
  digest,
  Epochs,
  millis,
  nodeId,
  portableHash,
  type Batch,
  type Content,
  type Digest,
  type Envelope,
  type EpochChange,
  type MessageKind,
  type Verified,
} from '@concordat/protocol';
import { Detectors } from '../detectors';
import type { Observation } from '../observation';
import { DETECTION_DEFAULTS } from '../settings';

/** Returns a fake digest that is derived from a text. */
export const digestOf = (text: string): Digest => digest(asciiBytes(text).toHex().padStart(64, '0').slice(-64));

/** Returns a client's envelope with only the fields that detectors read. */
export const request = (name: string): Envelope =>
  ({ id: digestOf(name), summary: { priority: 1 } }) as unknown as Envelope;

export const batchOf = (...names: string[]): Batch => ({
  time: millis(0),
  envelopes: names.map(request),
  digest: digestOf(names.join()),
  size: 0,
});

/** Overrides for the fields of a member's STATUS. By default, a member reports the same state as all honest members. */
interface MemberState {
  readonly view?: number;
  readonly sequence?: number;
  readonly unheard?: readonly number[];
  readonly waiting?: readonly string[];
  readonly promisedView?: number;
  readonly number?: bigint;
  readonly quietIntervalMs?: number;
}

/** The interval between two STATUS messages of a member. */
const BEAT_MS = 100;

function tableOf(n: number): EpochChange['table'] {
  const members = Array.from({ length: n }, (_, index) => ({
    nodeId: nodeId(`n${String(index)}`),
    publicKey: portableHash(Uint8Array.of(index)),
  }));
  return createEpochTable({ members });
}

/**
 * A scripted swarm with members n0, n1, ..., whose messages are fed to all detectors. The messages are unsigned,
 * because in production signatures are verified before the detectors see a message.
 */
export class Script {
  readonly detectors: Detectors;
  /** The members that send no STATUS automatically. */
  readonly quiet = new Set<number>();
  /** The STATUS overrides of each member. */
  readonly states = new Map<number, MemberState>();
  atMs = 0;
  view = 0;
  executed = 0;
  private beats = 0;
  private readonly epochs: Epochs;

  constructor(readonly n = 4) {
    this.epochs = new Epochs(portableHash, tableOf(n));
    this.detectors = new Detectors(this.epochs, DETECTION_DEFAULTS);
    this.pass(2_000);
  }

  /** Starts the next epoch, with `joined` additional members that send nothing. */
  beginEpoch(joined = 0): void {
    this.executed += 64 - (this.executed % 64);
    const table = { ...tableOf(this.n + joined), epoch: this.epochs.newest.epoch + 1, baseSequence: this.executed };
    this.epochs.add({ table } as EpochChange);
    this.view = 0;
  }

  notice(observation: Record<string, unknown> & { readonly kind: Observation['kind'] }): void {
    this.detectors.notice({ atMs: this.atMs, ...observation } as Observation);
  }

  /** Sends a message from a member to all members, or only to `to`. */
  send(kind: MessageKind, sender: number, content: Partial<Record<string, unknown>> = {}, to?: string): Content {
    const place = {
      epoch: this.epochs.newest.epoch,
      view: this.view,
      sequence: this.executed + 1,
      digest: digestOf('A'),
    };
    const message = { kind, ...place, sender, signature: new Uint8Array(0), ...content } as unknown as Verified;
    this.notice({ kind: 'heard', message, to });
    return message;
  }

  /** Sends a member's STATUS. */
  status(sender: number): Content {
    const { view = this.view, sequence = this.executed, unheard = [], waiting = [] } = this.states.get(sender) ?? {};
    const content = { view, sequence, stableSequence: 0, unheard, waiting: waiting.map(digestOf), slots: [] };
    return this.send('status', sender, {
      number: 1n,
      ...this.states.get(sender),
      ...content,
      digest: digestOf(`beat ${String(this.beats++)}`),
    });
  }

  /** Advances time, while every member that is not quiet sends its periodic STATUS. */
  pass(forMs: number): void {
    for (const endMs = this.atMs + forMs; this.atMs < endMs;) {
      this.atMs += Math.min(BEAT_MS, endMs - this.atMs);
      for (let sender = 0; sender < this.n; sender++) if (!this.quiet.has(sender)) this.status(sender);
    }
  }

  /**
   * Plays one decision: the leader proposes the requests, and all members vote. If `otherwise.member` is set, that
   * member sends its COMMIT `otherwise.commitMs` milliseconds late, or never if `commitMs` is undefined.
   */
  decide(
    names: readonly string[],
    otherwise: { readonly member?: number; readonly commitMs?: number; readonly tookMs?: number } = {},
  ): void {
    const sequence = this.executed + 1;
    const batch = batchOf(...names);
    const vote = { sequence, digest: batch.digest };
    const leader = this.view % this.n;
    this.send('prePrepare', leader, { ...vote, batch });
    for (let sender = 0; sender < this.n; sender++) if (sender !== leader) this.send('prepare', sender, vote);
    for (let sender = 0; sender < this.n; sender++) if (sender !== otherwise.member) this.send('commit', sender, vote);
    this.executed = sequence;
    this.pass(otherwise.commitMs ?? otherwise.tookMs ?? BEAT_MS);
    if (otherwise.member !== undefined && otherwise.commitMs !== undefined) this.send('commit', otherwise.member, vote);
  }

  /**
   * Returns the current threats as text: the kind, the accused members, and in parentheses the other suspected members.
   */
  threats(): string[] {
    const signs = this.detectors.look(this.atMs).filter(({ ratio }) => ratio >= 1);
    const texts = signs.map(({ kind, members, seems }) => {
      const others = seems.filter((name) => !members.includes(name));
      return [kind, ...members, ...(others.length === 0 ? [] : [`(${others.join()})`])].join(' ');
    });
    return [...new Set(texts)];
  }
}
