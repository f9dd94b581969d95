import { flag, hex, integer, listOf, recordWith, type Shaped, signedShape } from '@concordat/guards';
import { queryShape } from './ticket-query';

const pageShape = recordWith(
  {
    /** The root of the log that was searched. */
    root: hex,
    query: queryShape,
    /** The searched entries: from `from` up to but excluding `next`. */
    from: integer(0),
    next: integer(1),
    /** The entries that the query selects, each after those with its large arguments. */
    indexes: listOf(integer(0), 65_536),
  },
  {
    /** The logger had not caught up with the members. */
    behind: flag,
    /** The period starts before this time, until which a release before 0.5.0 wrote the log. */
    upgraded_at: integer(1),
  },
);
/**
 * The result of a search in a part of the log. The logger signs it, because inclusion proofs alone cannot show that a
 * ticket was later removed from a list (Spec §12.8).
 */
export type TicketPage = Shaped<typeof pageShape>;
/** Validates the shape of a signed TicketPage. */
export const signedTicketPage = signedShape(pageShape);
