import { resultsOf, type CommittedBlock, type EnvelopeResults } from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import { PAGES_CHUNK, type MemberIndex, type Signed } from '@concordat/protocol';
import type { Result } from '@concordat/shared-state';
import type { Checker } from '../watch';

/** One node's results for one envelope. */
export interface MemberResults extends EnvelopeResults<Result> {
  readonly member: MemberIndex;
  readonly sequence: number;
}

const isPages = (message: Signed): boolean => message.kind === 'chunk' && message.index === PAGES_CHUNK;

export const memberResultsOf = (member: MemberIndex, block: CommittedBlock): MemberResults[] =>
  resultsOf(sharedStateModule, block).map((each) => ({ ...each, member, sequence: block.sequence }));

/** Buffers the shared-state events of the correct nodes until the traffic generator consumes them. */
export class StateLog implements Checker {
  /** The results that may be returned to clients. */
  readonly answers: MemberResults[] = [];
  /**
   * The number of snapshots installed after pages were fetched. `wrongPages` counts the chunks of pages that were
   * rejected.
   */
  pagedTakeovers = 0;
  wrongPages = 0;
  private readonly fetching = new Set<MemberIndex>();

  acknowledged(member: MemberIndex, block: CommittedBlock): void {
    this.answers.push(...memberResultsOf(member, block));
  }

  received(member: MemberIndex, message: Signed): void {
    if (isPages(message)) this.fetching.add(member);
  }

  refused(_member: MemberIndex, message: Signed): void {
    if (isPages(message)) this.wrongPages++;
  }

  installed(member: MemberIndex): void {
    if (this.fetching.delete(member)) this.pagedTakeovers++;
  }

  stopped(member: MemberIndex): void {
    this.fetching.delete(member);
  }
}
