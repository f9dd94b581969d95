import { MESSAGE_KINDS, type Committee, type EngineName, type MessageKind, type Statement } from '@concordat/protocol';
import { Horizon } from './horizon';
import { TermHorizon } from './term-horizon';

/**
 * The number of views tracked before and after the current one. A HotStuff view lasts milliseconds, while a PBFT view
 * can last hours.
 */
const VIEWS_REACH: Readonly<Record<EngineName, number>> = { pbft: 8, hotstuff: 512 };
/** The maximum number of sequences tracked before and after the current one. */
const SEQUENCES_REACH_MAX = 2048;
/** An upper bound on the codes of message kinds. */
const KIND_CODES = 32;

/**
 * The message kinds that a member signs once for each combination of view and sequence. A member signs a CHECKPOINT
 * once per sequence, and every other kind once per view.
 */
const PER_VIEW_AND_SEQUENCE: ReadonlySet<MessageKind> = new Set(['prePrepare', 'prepare', 'commit']);

const hasView = ({ kind }: Statement): boolean => kind !== 'checkpoint';
const hasSequence = ({ kind }: Statement): boolean => kind === 'checkpoint' || PER_VIEW_AND_SEQUENCE.has(kind);

/**
 * The range of slots that the witness tracks around the members' current view and sequence. A slot is a position for
 * which a member may sign only one statement. Each slot in the range has a unique number. Different members never share
 * a number, so one member's statements cannot overwrite another's.
 */
export class SlotWindow {
  private readonly views: Horizon;
  private readonly sequences: Horizon;

  constructor(committee: Committee) {
    const { engine, windowSize, baseSequence } = committee.table;
    const reach = VIEWS_REACH[engine];
    this.views = committee.hasLongTerms ? new TermHorizon(committee, reach) : new Horizon(committee, 0, reach);
    // Track twice the member table's window size in each direction. Members vote up to one window size after their last
    // stable checkpoint, and that checkpoint may itself be up to one window size behind.
    this.sequences = new Horizon(committee, baseSequence, Math.min(2 * windowSize, SEQUENCES_REACH_MAX));
  }

  /**
   * Returns the number of a statement's slot. All slots that are in the window at the same time have different numbers.
   */
  numberOf(statement: Statement): number {
    const { kind, sender, view, sequence } = statement;
    const { views, sequences } = this;
    const owner = sender * KIND_CODES + MESSAGE_KINDS[kind];
    const inView = hasView(statement) ? views.placeOf(view) : 0;
    const atSequence = hasSequence(statement) ? sequences.placeOf(sequence) : 0;
    return (owner * views.places + inView) * sequences.places + atSequence;
  }

  /** Returns true if two statements of the same kind and sender are for the same slot. */
  isSameSlot(a: Statement, b: Statement): boolean {
    return (!hasView(a) || a.view === b.view) && (!hasSequence(a) || a.sequence === b.sequence);
  }

  /** Returns true if the statement's slot is in the window. */
  isNear(statement: Statement): boolean {
    const { view, sequence } = statement;
    return (
      (!hasView(statement) || this.views.isNear(view)) && (!hasSequence(statement) || this.sequences.isNear(sequence))
    );
  }

  /** Returns the distance from the members' position to the statement's slot, in views or sequences. */
  distanceOf(statement: Statement): number {
    const { view, sequence } = statement;
    const views = hasView(statement) ? Math.abs(view - this.views.at) : 0;
    return Math.max(views, hasSequence(statement) ? Math.abs(sequence - this.sequences.at) : 0);
  }

  /**
   * Returns true if the statement suggests that the members have advanced, so that its signature is worth verifying.
   */
  isAhead(statement: Statement): boolean {
    const { view, sequence } = statement;
    return (
      (hasView(statement) && this.views.isAhead(view)) || (hasSequence(statement) && this.sequences.isAhead(sequence))
    );
  }

  /** Records a member's position. The statement's signature must already have been verified. */
  observe(statement: Statement): void {
    const { sender, view, sequence } = statement;
    if (hasView(statement)) this.views.observe(sender, view);
    if (hasSequence(statement)) this.sequences.observe(sender, sequence);
  }

  /**
   * Returns the position that the members have reached (`at`), the tracked distance around that position (`reach`), and
   * the statement's position (`value`). The unit is sequences if the statement has a sequence, and views otherwise.
   */
  progressOf(statement: Statement): { readonly at: number; readonly reach: number; readonly value: number } {
    const { at, reach } = hasSequence(statement) ? this.sequences : this.views;
    return { at, reach, value: hasSequence(statement) ? statement.sequence : statement.view };
  }
}
