import { type Committee, type MessageKind, type Signed } from '@concordat/protocol';
import { type LiveEvent } from './frames';
import { type LiveEvents } from './live-events';
import { proposalId } from '@concordat/protocol';

/** Votes by the names of their phases, as people read them. */
const PHASES: Partial<Record<MessageKind, string>> = { prepare: 'prepare', commit: 'commit', vote: 'prepare' };
/** Events that are remembered as told: more than a window has slots, phases and voters that matter at a time. */
const TOLD_MAX = 4_096;

/** Makes events of what members say to each other. Members repeat themselves where messages get lost: each thing is told once. */
export class MessageEvents {
  private readonly told = new Set<string>();

  constructor(
    private readonly live: LiveEvents,
    /** Of the epoch that the member is in. */
    private readonly committee: () => Committee,
  ) {}

  /** Another member said it, and its signature holds. */
  onHeard(message: Signed): void {
    this.onProposal(message);
    this.onVote(message);
  }

  /** This member says it. */
  onSaid(message: Signed): void {
    this.onHeard(message);
    const phase = PHASES[message.kind];
    if (phase === undefined) return;
    const { view, sequence, digest } = message;
    this.tellOnce('phase', `${phase} ${view} ${sequence}`, () => ({ view, sequence, digest, phase }));
  }

  private onProposal(message: Signed): void {
    if (message.kind !== 'prePrepare' && message.kind !== 'proposal') return;
    const { view, sequence, digest, sender, batch } = message;
    if (batch === undefined) return;
    this.tellOnce('proposal', `${view} ${sequence}`, () => ({
      ...{ view, sequence, digest, leader_node: this.committee().member(sender)?.nodeId },
      proposals: batch.envelopes.flatMap((envelope) =>
        envelope.requests.map((_, index) => proposalId(envelope, index)),
      ),
    }));
  }

  private onVote(message: Signed): void {
    const phase = PHASES[message.kind];
    if (phase === undefined) return;
    const { view, sequence, digest, sender } = message;
    const voter = this.committee().member(sender)?.nodeId;
    this.tellOnce('vote', `${phase} ${view} ${sequence} ${sender}`, () => ({ view, sequence, digest, voter, phase }));
  }

  private tellOnce(event: LiveEvent, key: string, fields: () => Readonly<Record<string, unknown>>): void {
    if (!this.live.wants(event)) return;
    const name = `${event} ${key}`;
    if (this.told.has(name)) return;
    this.told.add(name);
    const [oldest = ''] = this.told;
    if (this.told.size > TOLD_MAX) this.told.delete(oldest);
    this.live.tell(event, () => ({ type: event, ...fields() }));
  }
}
