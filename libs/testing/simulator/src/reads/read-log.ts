import { resultsOf, type CommittedBlock } from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import type { MemberIndex } from '@concordat/protocol';
import type { Checker } from '../watch';

/** Records each decision when the first correct node executes it. */
export class ReadLog implements Checker {
  /** The blocks that have a batch, in log order. */
  readonly blocks: CommittedBlock[] = [];
  /** The highest revision that a correct node has reached. */
  revision = 0;

  /** The highest executed sequence that has a batch. */
  get sequence(): number {
    return this.blocks.at(-1)?.sequence ?? 0;
  }

  executed(_member: MemberIndex, block: CommittedBlock): void {
    if (block.batch === undefined || block.sequence <= this.sequence) return;
    this.blocks.push(block);
    for (const { results } of resultsOf(sharedStateModule, block))
      for (const result of results) this.revision = Math.max(this.revision, result?.revision ?? 0);
  }
}
