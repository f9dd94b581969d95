import { isNoteRefusal, type NoteReader, SenderRateLimit, type Threat } from '@concordat/guards';
import { tryParseJson } from '@concordat/protocol';

/** The dependencies of Reports. */
export interface ReportPorts {
  readonly notes: Pick<NoteReader, 'read'>;
  readonly isMember: (nodeId: string) => boolean;
  readonly monotonicMs: () => number;
}

/** A verified threat report. */
export interface VerifiedReport {
  readonly threat: Threat;
  /** The guard that signed the report. */
  readonly sender: string;
}

const text = new TextDecoder();

/**
 * Verifies and rate-limits the guards' threat reports, so that a flood of reports cannot fill the orchestrator's log or
 * memory. A flood is possible because any broker client can publish on the guards' subjects, and a guard's signing key
 * may be stolen.
 */
export class Reports {
  private readonly rateLimit: SenderRateLimit;

  constructor(private readonly ports: ReportPorts) {
    this.rateLimit = new SenderRateLimit(ports.monotonicMs);
  }

  /** Returns the verified report, or undefined if it is invalid or its sender has exceeded the rate limit. */
  read(bytes: Uint8Array): VerifiedReport | undefined {
    const verified = this.ports.notes.read('threat', tryParseJson(text.decode(bytes)));
    if (isNoteRefusal(verified) || !this.rateLimit.allows(verified.sender, bytes.length)) return undefined;
    const { content, sender } = verified;
    return { threat: { ...content, members: content.members.filter(this.ports.isMember) }, sender };
  }
}
