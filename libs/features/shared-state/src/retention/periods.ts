import { dropOldest } from '@concordat/protocol';
import { decodeJson, encodeJson, storageKeyOf } from '../layout';
import type { Store } from '../store';
import type { Policies } from '../tickets/policies';
import { rememberMsOf } from '../tickets/policy-defaults';
import type { Policy, Ticket } from '../tickets/types';
import { maximumAfter, withValue, type Maxima } from './maxima';

/** How long after its end a ticket is kept whole, and its key is remembered. */
export interface Retained {
  readonly keepMs: number;
  readonly rememberMs: number;
}

type Earlier = readonly [keep: Maxima, remember: Maxima];

const NONE: Retained = { keepMs: 0, rememberMs: 0 };
/** The number of policy versions whose periods are cached. An old version can take 64 KiB to decode. */
const CACHED_MAX = 1024;

export const periodsIn = (policy: Policy | undefined): Retained =>
  policy === undefined ? NONE : { keepMs: policy.keep_ms, rememberMs: rememberMsOf(policy) };

const longest = (one: Retained, other: Retained): Retained => ({
  keepMs: Math.max(one.keepMs, other.keepMs),
  rememberMs: Math.max(one.rememberMs, other.rememberMs),
});

/** Finds the periods of a ticket: the longest that its kind has had since the ticket was requested (Spec §15.11). */
export class Periods {
  private readonly byVersion = new Map<string, Retained>();

  constructor(
    private readonly store: Store,
    private readonly policies: Pick<Policies, 'of' | 'recordedIn'>,
  ) {}

  /** Returns the periods of the policy version under which a ticket was requested. */
  recordedIn(ticket: Ticket): Retained {
    const name = `${ticket.policy} ${ticket.policy_version}`;
    const periods = this.byVersion.getOrInsertComputed(name, () => periodsIn(this.policies.recordedIn(ticket)));
    dropOldest(this.byVersion, CACHED_MAX);
    return periods;
  }

  of(ticket: Ticket): Retained {
    return longest(this.recordedIn(ticket), this.since(ticket.kind, ticket.id));
  }

  /** Returns the longest periods among the kind's current policy, and those that were replaced after a revision. */
  since(kind: string, revision: number): Retained {
    const [keep, remember] = this.earlier(kind);
    const earlier = { keepMs: maximumAfter(keep, revision), rememberMs: maximumAfter(remember, revision) };
    return longest(earlier, periodsIn(this.policies.of(kind)));
  }

  /** Keeps the periods of a policy version that was just replaced, for each kind whose periods are now shorter. */
  onReplaced(before: Policy): void {
    const { store, policies } = this;
    const { keepMs, rememberMs } = periodsIn(before);
    for (const kind of before.kinds) {
      const now = periodsIn(policies.of(kind));
      if (now.keepMs >= keepMs && now.rememberMs >= rememberMs) continue;
      const [keep, remember] = this.earlier(kind);
      const earlier = [withValue(keep, store.revision, keepMs), withValue(remember, store.revision, rememberMs)];
      store.set(storageKeyOf('earlierPeriods', kind), encodeJson(earlier));
    }
  }

  private earlier(kind: string): Earlier {
    const stored = this.store.tree.get(storageKeyOf('earlierPeriods', kind));
    return stored === undefined ? [[], []] : (decodeJson(stored) as Earlier);
  }
}
