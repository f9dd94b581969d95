import { type AnswerOf, type InputOf } from '@concordat/api';
import { answerBytes, BOUNDS, type Claim, type StateView } from '@concordat/shared-state';
import { type SharedStatePort } from '../member/member-port';
import { checkedScope, type ReaderId } from './scoped-reads';

type Lock = AnswerOf<'explain_lock'>['lock'];

/** Reports locks, leases and usage from this member's local state, for display. All methods throw ApiErrors. */
export class StateViews {
  constructor(private readonly member: SharedStatePort) {}

  pendingChanges({ after }: InputOf<'list_changes'>): AnswerOf<'list_changes'> {
    const { revision, operatorChanges } = this.view;
    return { revision, ...operatorChanges.list(this.member.now(), after) };
  }

  usage(reader: ReaderId): AnswerOf<'get_state_usage'> {
    const { revision, usage, limits, namespaces: all } = this.view;
    const scope = this.view.scopeOf(reader);
    const namespaces = all.filter(({ prefix }) => scope.hasName(prefix));
    return { revision, usage, limits, namespaces };
  }

  lock({ name }: InputOf<'explain_lock'>, reader: ReaderId): AnswerOf<'explain_lock'> {
    checkedScope(this.view, reader, { op: 'get_lock', name });
    return { revision: this.view.revision, lock: this.describeLock(name) };
  }

  locks({ prefix, after, limit }: InputOf<'list_locks'>, reader: ReaderId): AnswerOf<'list_locks'> {
    const scope = checkedScope(this.view, reader, { op: 'list', prefix, after });
    const { revision } = this.view;
    const locks: Lock[] = [];
    let bytes = 0;
    for (const name of this.view.lockNames(prefix, after, scope)) {
      if (locks.length === limit || bytes > BOUNDS.answerBytes) return { revision, locks, more: true };
      const lock = this.describeLock(name);
      locks.push(lock);
      // Count every holder and waiter toward the size limit, including those that the response omits. Counting the
      // entries of a long queue takes time, so the size limit must also bound that work.
      bytes += answerBytes(lock) + 8 * (lock.held + lock.waiting);
    }
    return { revision, locks, more: false };
  }

  leases({ after, limit }: InputOf<'list_leases'>, reader: ReaderId): AnswerOf<'list_leases'> {
    const { revision, leases: all } = this.view;
    const later = [...all.values()].filter(({ id, owner }) => id > after && (reader === undefined || owner === reader));
    const leases = later.slice(0, limit).map((lease) => {
      const { id, owner, ttlMs, attached } = lease;
      return { lease: id, owner, ttl_ms: ttlMs, left_ms: this.member.shared.leftMs(lease), attached };
    });
    return { revision, leases, more: later.length > limit };
  }

  private get view(): StateView {
    return this.member.shared.view;
  }

  private describeLock(name: string): Lock {
    const { view } = this;
    const timed = (claim: Claim): Lock['holders'][number] => {
      const lease = view.leases.get(claim.lease);
      return { ...claim, left_ms: lease === undefined ? 0 : this.member.shared.leftMs(lease) };
    };
    const lock = view.lock(name);
    return { ...lock, holders: lock.holders.map(timed), waiters: lock.waiters.map(timed) };
  }
}
