import { signedShape } from '@concordat/guards';
import { canonicalInteger, type Checked, flag, hexDigest, list, record, string } from '@concordat/protocol/checks';
import { damagedRangesShape } from './damage';
import { queryShape } from './ticket-query';

/** A list has the known names only if there are at most this many. */
export const LISTED_NAMES_MAX = 4_096;

const pageShape = record(
  {
    /** The root of the log that was searched. */
    root: hexDigest,
    query: queryShape,
    /** The searched entries: from `from` up to but excluding `next`. */
    from: canonicalInteger(0),
    next: canonicalInteger(1),
    /** The entries that the query selects, each after those with its large arguments. */
    indexes: list(65_536, canonicalInteger(0)),
  },
  {
    /** The entries that the logger could not read, and that may be from the period. */
    damaged_ranges: damagedRangesShape,
    /** The logger had not caught up with the members. */
    behind: flag,
    /** The period starts before this time, until which a release before 0.5.0 wrote the log. */
    upgraded_at: canonicalInteger(1),
    /** When the list was made. Only a list that has this field names open tickets, and those of earlier periods. */
    made_at: canonicalInteger(0),
    /** The log had all changes of tickets from before this time, apart from its gaps. */
    covers_until: canonicalInteger(0),
    /** The time of the newest ticket, if a wrong date has put it after `made_at`. */
    ahead_until: canonicalInteger(0),
    /** The names that the logger knew, with or without tickets. */
    names: list(LISTED_NAMES_MAX, string(256)),
  },
);
/**
 * The result of a search in a part of the log. The logger signs it, because inclusion proofs alone cannot show that a
 * ticket was later removed from a list (Spec §12.8).
 */
export type TicketPage = Checked<typeof pageShape>;
/** Validates the shape of a signed TicketPage. */
export const signedTicketPage = signedShape(pageShape);
