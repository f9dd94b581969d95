import type { Committee, Digest, MemberIndex, NewView, Signed, ViewChange } from '@concordat/protocol';
import type { Evidence } from '../evidence';
import { startsAsItMust } from '../new-view-rule';

/** VIEW-CHANGEs of a member that are kept, the newest: a NEW-VIEW names one of each, and comes soon after. */
const VIEW_CHANGES_MAX = 2;
/** NEW-VIEWs of a leader that wait for their parts. */
const WAITING_MAX = 2;

/** A NEW-VIEW, and what is here of the VIEW-CHANGEs that it names. */
interface Waiting {
  readonly newView: Signed<NewView>;
  readonly parts: Map<Digest, Signed<ViewChange>>;
}

/** Adds an item to those of its owner, and drops the oldest beyond `max`. */
function keepNewest<T>(all: Map<MemberIndex, T[]>, owner: MemberIndex, item: T, max: number): void {
  const own = all.get(owner) ?? [];
  own.push(item);
  if (own.length > max) own.shift();
  all.set(owner, own);
}

/**
 * Judges whether new views follow from the VIEW-CHANGEs that they name, whichever comes first. What is kept is bounded for each
 * member: nobody takes another one's place. All messages were opened: their signatures and certificates hold.
 */
export class NewViews {
  private readonly viewChanges = new Map<MemberIndex, Signed<ViewChange>[]>();
  private readonly waiting = new Map<MemberIndex, Waiting[]>();

  constructor(private readonly committee: Committee) {}

  /** Takes a VIEW-CHANGE; gives the proof against each leader whose NEW-VIEW was waiting for it and does not follow. */
  onViewChange(message: Signed<ViewChange>): Evidence[] {
    const own = this.viewChanges.get(message.sender) ?? [];
    if (!own.some(({ digest }) => digest === message.digest))
      keepNewest(this.viewChanges, message.sender, message, VIEW_CHANGES_MAX);
    return [...this.waiting.values()].flat().flatMap((waiting) => {
      const isNamed = waiting.newView.viewChanges.some(({ digest }) => digest === message.digest);
      return isNamed && !waiting.parts.has(message.digest) ? this.complete(waiting, [message]) : [];
    });
  }

  /** Takes a NEW-VIEW; gives the proof against its leader when all of its parts are here and it does not follow. */
  onNewView(newView: Signed<NewView>): Evidence[] {
    const own = this.waiting.get(newView.sender) ?? [];
    if (own.some((waiting) => waiting.newView.digest === newView.digest)) return [];
    const waiting: Waiting = { newView, parts: new Map() };
    keepNewest(this.waiting, newView.sender, waiting, WAITING_MAX);
    const named = new Set(newView.viewChanges.map(({ digest }) => digest));
    return this.complete(
      waiting,
      [...this.viewChanges.values()].flat().filter(({ digest }) => named.has(digest)),
    );
  }

  private complete({ newView, parts }: Waiting, found: readonly Signed<ViewChange>[]): Evidence[] {
    for (const part of found) parts.set(part.digest, part);
    const viewChanges = newView.viewChanges.flatMap(({ sender, digest }) => {
      const part = parts.get(digest);
      // Only what asks for this view can be a reason for it; a leader that names anything else proves nothing, and is not followed.
      return part?.sender === sender && part.view === newView.view ? [part] : [];
    });
    if (viewChanges.length < newView.viewChanges.length || startsAsItMust(newView.entries, viewChanges, this.committee))
      return [];
    return [{ kind: 'contradictory-new-view', accused: newView.sender, newView, viewChanges }];
  }
}
