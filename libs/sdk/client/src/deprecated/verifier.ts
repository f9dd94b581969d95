// Names from earlier releases that all three entry points export.
import { verifyGrant, type IntendedAction } from '../tickets/ticket-receipt';

/** @deprecated Use `verifyGrant` of `@concordat/client/verify`. */
export const verifyLeave: typeof verifyGrant = verifyGrant;

/** @deprecated Use {@link IntendedAction}. */
export type IntendedDeed = IntendedAction;
