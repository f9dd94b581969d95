import type { CommittedBlock, Replica } from '@concordat/consensus';
import type { Digest, MemberIndex, Millis, Sequence } from '@concordat/protocol';
import type { Blame, Checker } from '../watch';

interface Executed {
  readonly by: MemberIndex;
  readonly digest: Digest;
  readonly outcomes: string;
  readonly headDigest: Digest;
}

/**
 * Checks agreement and the prefix property. All correct members execute the same batch at each sequence, even across
 * restarts, and no member skips or repeats a sequence.
 */
export class AgreementChecker implements Checker {
  /** The first execution seen at each sequence. */
  private readonly log = new Map<number, Executed>();
  private time = 0 as Millis;
  private readonly position = new Map<MemberIndex, number>();

  constructor(private readonly blame: Blame) {}

  /** The highest sequence that any correct member has executed. */
  get length(): number {
    return this.log.size;
  }

  /** The log time after the highest executed sequence. */
  get logTime(): Millis {
    return this.time;
  }

  /** Returns the agreed head digest at a sequence, or undefined if no member has executed it. */
  headAt(sequence: number): Digest | undefined {
    return this.log.get(sequence)?.headDigest;
  }

  started(member: MemberIndex, replica: Replica, decided: readonly number[]): void {
    const { executed, headDigest } = replica.state();
    this.position.set(member, executed);
    const agreed = this.log.get(executed);
    if (executed > 0 && agreed === undefined) {
      this.blame('prefix', member, `restarted at sequence ${String(executed)}, which no member has executed`);
    }
    if (agreed !== undefined && agreed.headDigest !== headDigest) {
      this.blame(
        'prefix',
        member,
        `restarted at sequence ${String(executed)} with head ${headDigest}, not ${agreed.headDigest}`,
      );
    }
    // A restarted member must have executed all its stored decisions up to the first gap. Decisions after a gap cannot
    // be executed yet.
    let durable: number = executed;
    for (const sequence of decided) if (sequence === durable + 1) durable = sequence;
    if (durable > executed) {
      this.blame(
        'prefix',
        member,
        `restarted at ${String(executed)} although its store decides up to ${String(durable)}`,
      );
    }
  }

  /**
   * Records a state transfer. The installed state needs no check here: the next head digest depends on that state, so a
   * wrong state is detected at the next execution.
   */
  installed(member: MemberIndex, sequence: Sequence): void {
    if (sequence <= (this.position.get(member) ?? 0) || !this.log.has(sequence))
      this.blame('prefix', member, `took over a state after sequence ${String(sequence)}`);
    this.position.set(member, sequence);
  }

  executed(member: MemberIndex, block: CommittedBlock): void {
    const { sequence, certificate, outcomes, headDigest } = block;
    const expected = (this.position.get(member) ?? 0) + 1;
    if (sequence !== expected) {
      this.blame('prefix', member, `executed ${String(sequence)} where ${String(expected)} was next`);
    }
    this.position.set(member, sequence);
    const mine: Executed = { by: member, digest: certificate.digest, outcomes: outcomes.toHex(), headDigest };
    const first = this.log.get(sequence);
    if (first === undefined) {
      this.log.set(sequence, mine);
      this.time = block.logTime;
      return;
    }
    for (const part of ['digest', 'outcomes', 'headDigest'] as const) {
      if (first[part] === mine[part]) continue;
      this.blame(
        'agreement',
        member,
        `${part} at sequence ${String(sequence)} is ${mine[part]}, but ${first[part]} at member ${String(first.by)}`,
      );
      return;
    }
  }
}
