import {
  checkMembership,
  EVIDENCE_KINDS,
  type Committee,
  type Epoch,
  type Epochs,
  type Hash,
  type NewView,
  type Signed,
  type StatementVerifier,
  type ViewChange,
} from '@concordat/protocol';
import { certifiedStatements } from '../certified-statements';
import type { Evidence, SignedStatement } from '../evidence';
import { EpochWitness } from './epoch-witness';
import { irregularity, type Finding } from './finding';
import { NewViews } from './new-views';

/** Epochs that are watched: a proof acts on a member in its own and in the next (Spec §8). */
const EPOCHS_WATCHED = 2;

/** What is known of one epoch. */
interface Term {
  readonly statements: EpochWitness;
  readonly newViews: NewViews;
  /** Members with a contradictory NEW-VIEW: one is enough. */
  readonly contradictory: Set<number>;
}

/** What a witness judges by. */
export interface WitnessOptions {
  readonly hash: Hash;
  /** All that are known, and those that will be: their owner adds to them. */
  readonly epochs: Epochs;
  /** Checks a member's signature under a statement of any epoch that is known. */
  readonly verifyStatement: StatementVerifier;
}

/**
 * Hears what all members say and finds who contradicts itself (Spec §8): in any order, late, repeated, with gaps, of either
 * engine. It holds a bounded number of statements of each member. Each proof comes once: one for a member and a kind of
 * message in an epoch.
 */
export class Witness {
  private readonly terms = new Map<Epoch, Term>();

  constructor(private readonly options: WitnessOptions) {}

  /** Statements that are kept. */
  get size(): number {
    return [...this.terms.values()].reduce((sum, { statements }) => sum + statements.size, 0);
  }

  /** Messages were lost on their way here. */
  missed(): void {
    for (const { statements } of this.terms.values()) statements.missed();
  }

  /** Takes the signed part of any message. Its signature is checked here, where that matters. */
  hear(said: SignedStatement): readonly Finding[] {
    const { statement } = said;
    if (!EVIDENCE_KINDS.includes(statement.kind)) return [];
    const { epochs } = this.options;
    const committee = epochs.of(statement.epoch);
    if (committee === undefined)
      return [irregularity('unknown-epoch', statement, `epoch ${String(statement.epoch)} is not known`)];
    if (statement.epoch + EPOCHS_WATCHED <= epochs.newest.epoch)
      return [irregularity('replay', statement, `epoch ${String(statement.epoch)} ended long ago`)];
    const refused = checkMembership(committee, statement);
    // Two proposals of somebody who may make none are a contradiction, too.
    if (refused !== undefined && refused.code !== 'not_the_leader') return [];
    return this.termOf(committee).statements.hear(said);
  }

  /**
   * Takes a message that was heard, once its signature, digest and certificates were checked: what others signed stands in those, and of a
   * NEW-VIEW it is judged whether it follows from the VIEW-CHANGEs that it names.
   */
  read(message: Signed): readonly Finding[] {
    const { hash, epochs } = this.options;
    // Whoever brings a certificate says nothing odd with what stands in it, however old that is.
    const proofs = certifiedStatements(hash, epochs, message)
      .flatMap((said) => this.hear(said))
      .filter(({ kind }) => kind === 'proof');
    return message.kind === 'viewChange' || message.kind === 'newView'
      ? [...proofs, ...this.judgeNewViews(message)]
      : proofs;
  }

  private judgeNewViews(message: Signed<ViewChange | NewView>): readonly Finding[] {
    const { epochs } = this.options;
    const committee = epochs.of(message.epoch);
    if (committee === undefined || message.epoch + EPOCHS_WATCHED <= epochs.newest.epoch) return [];
    const { newViews, contradictory } = this.termOf(committee);
    const found = message.kind === 'newView' ? newViews.onNewView(message) : newViews.onViewChange(message);
    return found
      .filter(({ accused }) => !contradictory.has(accused) && contradictory.add(accused))
      .map((evidence: Evidence) => ({ kind: 'proof' as const, evidence }));
  }

  private termOf(committee: Committee): Term {
    const { epoch } = committee;
    const known = this.terms.get(epoch);
    if (known !== undefined) return known;
    for (const old of this.terms.keys())
      if (old + EPOCHS_WATCHED <= this.options.epochs.newest.epoch) this.terms.delete(old);
    const term: Term = {
      statements: new EpochWitness(committee, this.options.verifyStatement),
      newViews: new NewViews(committee),
      contradictory: new Set(),
    };
    this.terms.set(epoch, term);
    return term;
  }
}
