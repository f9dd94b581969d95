import type { Caller } from './namespaces';

/** The holder of a lease, a ticket or an upload. `party` is present only for a holder without a key (Spec §17.9). */
export interface Owner {
  readonly id: string;
  readonly party?: string | undefined;
}

/** Returns the owner of the items that a caller creates. */
export const ownerOf = ({ id, ownerParty }: Caller): Owner => ({ id, party: ownerParty });

/** Returns the field `party` of a caller's new item, which canonical JSON requires to be absent rather than undefined. */
export const partyField = ({ ownerParty }: Caller): { readonly party?: string } =>
  ownerParty === undefined ? {} : { party: ownerParty };

/** Returns true if a caller owns an item. Parties count only if the rule applied to the item, and still applies. */
export const isOwner = ({ id, ownerParty }: Caller, owner: Owner): boolean =>
  id === owner.id && (ownerParty === undefined || (owner.party ?? ownerParty) === ownerParty);

/** Returns the name under which an owner's items are counted and stored. No client id starts with `@`. */
export const ownerName = ({ id, party }: Owner): string => (party === undefined ? id : `@${party}`);
