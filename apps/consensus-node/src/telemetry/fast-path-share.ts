import { type CommitCertificate } from '@concordat/protocol';

/** Sequences that the share is taken of. */
const SEQUENCES = 100;

/** How many of the newest sequences were decided by the PREPAREs of all members (Spec §3.7). */
export class FastPathShare {
  private readonly newest: boolean[] = [];

  /** From 0 to 1; undefined until something is decided. */
  get value(): number | undefined {
    return this.newest.length === 0 ? undefined : this.newest.filter(Boolean).length / this.newest.length;
  }

  onDecided({ unanimous }: Pick<CommitCertificate, 'unanimous'>): void {
    if (this.newest.push(unanimous === true) > SEQUENCES) this.newest.shift();
  }
}
