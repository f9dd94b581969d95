import type { Digest, MemberIndex, Signed } from '@concordat/protocol';
import type { Blame, Checker } from '../watch';

interface ReportedState {
  readonly by: MemberIndex;
  readonly digest: Digest;
}

/** Checks that all correct members report the same state for a sequence, in their checkpoints and while they are idle. */
export class StatesChecker implements Checker {
  private readonly states = new Map<string, ReportedState>();

  constructor(private readonly blame: Blame) {}

  signed(member: MemberIndex, message: Signed): void {
    if (message.kind === 'checkpoint') this.compare(member, message, message.digest, message.content.stateDigest);
  }

  sent(member: MemberIndex, _: MemberIndex, message: Signed): void {
    if (message.kind === 'status' && message.stateDigest !== undefined)
      this.compare(member, message, message.stateDigest, message.stateDigest);
  }

  private compare(member: MemberIndex, { kind, sequence }: Signed, digest: Digest, stateDigest: Digest): void {
    const key = `${kind} ${String(sequence)}`;
    const first = this.states.get(key);
    if (first === undefined) this.states.set(key, { by: member, digest });
    else if (first.digest !== digest) {
      const text = `the state after ${String(sequence)} is ${stateDigest} here, and another at member ${String(first.by)}`;
      this.blame('state-digest', member, text);
    }
  }
}
