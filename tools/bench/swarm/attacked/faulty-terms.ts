import type { Terms } from '../../../../libs/core/consensus/src/pbft/terms';
import { BEGIN_SIGNAL } from './faulty-batches';

/** Runs in the faulty member. After `BEGIN_SIGNAL`, it requests the next view whenever another PBFT member leads. */
export function endTerms(termsClass: typeof Terms): void {
  process.once(BEGIN_SIGNAL, () => {
    termsClass.prototype.update = function update(this: Terms) {
      const { active, leads } = this['context'];
      return active && !leads ? this.viewToRequest([]) : undefined;
    };
  });
}
