import type { Committee, Epochs, Sequence, Status, View } from '@concordat/protocol';
import type { DetectionSettings } from './settings';
import type { Said } from './said';
import { Stalls } from './stalls';

/** What a member said of itself last. */
export interface Standing {
  readonly status: Status;
  readonly atMs: number;
}

/** What was said so long ago has reached everybody. */
const KNOWN_AFTER_MS = 1_000;

/** Of the time that members have for a leader: who waits for one speaks more often than that. */
const PAUSE_SHARE = 0.3;

/** After a silence a member catches up for so long: it was away, whatever it says meanwhile. */
const RETURNING_MS = 1_000;

interface Member {
  latest: Standing;
  /** Each at least KNOWN_AFTER_MS older than the next. */
  known: Standing;
  next: Standing;
  spokeAtMs: number;
  /** When it spoke again after its last silence. */
  returnedAtMs: number;
}

/** Where the swarm stands, by what its members sign. All detectors share it. */
export class Picture {
  private readonly members = new Map<string, Member>();
  private readonly stalls: Stalls;

  constructor(
    private readonly epochs: Epochs,
    private readonly settings: Pick<DetectionSettings, 'patienceMs'>,
  ) {
    this.stalls = new Stalls(PAUSE_SHARE * settings.patienceMs);
  }

  get committee(): Committee {
    return this.epochs.newest;
  }

  get names(): readonly string[] {
    return this.committee.table.members.map(({ nodeId }) => nodeId);
  }

  /** Those whose votes count: who is isolated need not give any. */
  get voters(): readonly string[] {
    return this.committee.table.members.filter(({ isolated }) => !isolated).map(({ nodeId }) => nodeId);
  }

  hear({ message, by, atMs }: Said): void {
    if (message.epoch !== this.committee.epoch) return;
    this.stalls.hear(by, atMs);
    const known = this.members.get(by);
    if (known !== undefined) {
      if (atMs - known.spokeAtMs > this.silenceMs) known.returnedAtMs = atMs;
      known.spokeAtMs = atMs;
    }
    if (message.kind !== 'status') return;
    // Who hears too few of the others is cut off, though it is heard here.
    if (known !== undefined && message.unheard.length > this.committee.f) known.returnedAtMs = atMs;
    const standing = { status: message, atMs };
    if (known === undefined) {
      this.members.set(by, { latest: standing, known: standing, next: standing, spokeAtMs: atMs, returnedAtMs: atMs });
      // Who left the table is forgotten.
      for (const name of this.members.keys()) if (this.committee.indexOf(name) === undefined) this.members.delete(name);
      this.stalls.keepOnly(this.names);
      return;
    }
    known.latest = standing;
    if (atMs - known.next.atMs < KNOWN_AFTER_MS) return;
    known.known = known.next;
    known.next = standing;
  }

  /** Something was not heard: nobody counts as having been silent. */
  miss(atMs: number): void {
    for (const member of this.members.values()) member.returnedAtMs = atMs;
  }

  /** What a member said last. */
  standing(name: string): Standing | undefined {
    return this.members.get(name)?.latest;
  }

  /** What it said so long ago that all have heard it. */
  longKnown(name: string, atMs: number): Standing | undefined {
    const member = this.members.get(name);
    if (member === undefined) return undefined;
    return [member.next, member.known].find((standing) => atMs - standing.atMs >= KNOWN_AFTER_MS);
  }

  /** Members that were heard within a time. */
  speaking(atMs: number, withinMs: number): readonly string[] {
    return this.names.filter((name) => atMs - (this.members.get(name)?.spokeAtMs ?? -Infinity) <= withinMs);
  }

  /** Whether a member was there all the time: neither silent nor just back from a silence, as after a crash, a pause or a cut. */
  wasSteady(name: string, sinceMs: number, atMs: number): boolean {
    const member = this.members.get(name);
    if (member === undefined || atMs - member.spokeAtMs > this.silenceMs) return false;
    return sinceMs - member.returnedAtMs > RETURNING_MS;
  }

  /** How much of a time the load of machines explains: others than that member stood still as long, more than may lie. */
  stalledMs(name: string, sinceMs: number, atMs: number): number {
    const others = this.names.filter((other) => other !== name);
    return this.stalls.withinMs(others, this.committee.f, sinceMs, atMs);
  }

  /** Members that say not to hear one. */
  deafTo(name: string): readonly string[] {
    const place = this.committee.indexOf(name);
    if (place === undefined) return [];
    return this.names.filter((other) => this.members.get(other)?.latest.status.unheard.includes(place) === true);
  }

  /** More than f members do not hear it, or it does not hear as many. */
  isCutOff(name: string): boolean {
    const deaf = this.members.get(name)?.latest.status.unheard ?? [];
    return this.hasHonest(this.deafTo(name)) || deaf.length > this.committee.f;
  }

  /** The highest view that more than f members say to be in. */
  get view(): View {
    const views = this.names.map((name) => this.members.get(name)?.latest.status.view ?? 0);
    return (views.sort((a, b) => b - a)[this.committee.f] ?? 0) as View;
  }

  /** The highest sequence that more than f members say to have executed; undefined until so many were heard. */
  get executed(): Sequence | undefined {
    const executed = this.names.flatMap((name) => this.members.get(name)?.latest.status.sequence ?? []);
    return executed.sort((a, b) => b - a)[this.committee.f];
  }

  /** Whether a slot is one that members may be voting on now. */
  isNear(sequence: Sequence): boolean {
    return sequence <= (this.executed ?? 0) + 2 * this.committee.table.windowSize;
  }

  /** Who leads a view. */
  leaderOf(view: View): string {
    return this.committee.member(this.committee.leaderOf(view))?.nodeId ?? '';
  }

  /** Members speak several times while they wait for a leader. */
  private get silenceMs(): number {
    return this.settings.patienceMs / 2;
  }

  isQuorum(names: readonly string[]): boolean {
    return this.committee.isQuorum(names.flatMap((name) => this.committee.indexOf(name) ?? []));
  }

  /** More than f of them: one at least is honest. */
  hasHonest(names: readonly string[]): boolean {
    return new Set(names).size > this.committee.f;
  }
}
