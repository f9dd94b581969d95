import type { CommittedBlock, EnvelopeResults } from '@concordat/consensus';
import { PAGES_CHUNK, type MemberIndex, type Signed } from '@concordat/protocol';
import type { Checker } from '../watch';

/** What one node has of one envelope. */
export interface Heard extends EnvelopeResults {
  readonly member: MemberIndex;
  readonly sequence: number;
}

const isPages = (message: Signed): boolean => message.kind === 'chunk' && message.index === PAGES_CHUNK;

const heardOf = (member: MemberIndex, { sequence, results = [] }: CommittedBlock): Heard[] =>
  results.map((each) => ({ ...each, member, sequence }));

/** Listens to the correct nodes, and keeps what they do about the shared state until the traffic takes it. */
export class StateLog implements Checker {
  readonly executions: Heard[] = [];
  /** What clients may be told. */
  readonly answers: Heard[] = [];
  /** States that were taken over after pages had come, and chunks of pages that were refused. */
  pagedTakeovers = 0;
  wrongPages = 0;
  private readonly fetching = new Set<MemberIndex>();

  executed(member: MemberIndex, block: CommittedBlock): void {
    this.executions.push(...heardOf(member, block));
  }

  acknowledged(member: MemberIndex, block: CommittedBlock): void {
    this.answers.push(...heardOf(member, block));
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
