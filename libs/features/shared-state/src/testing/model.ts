import type { CancelLock, Delete, Lock, Put, StateOperation, Step } from '../requests';
import type { Change, Entry } from '../results';

interface ModelLease {
  readonly owner: string;
  readonly renewals: number;
  readonly said: Set<string>;
}

interface ModelClaim {
  readonly lease: number;
  readonly permits: number;
  /** The owner and call id of a `lock` request. */
  readonly call: string | undefined;
  fence: number | null;
}

/**
 * A reference model of keys, leases and locks, stored in plain maps. The model has no limits and no namespaces. For a
 * failed request it returns only the error code.
 */
export class Model {
  revision = 0;
  readonly entries = new Map<string, Entry>();
  readonly leases = new Map<number, ModelLease>();
  readonly queues = new Map<string, ModelClaim[]>();
  /** The changes to keys, in order. */
  readonly changes: Change[] = [];
  private readonly cancelled = new Set<string>();
  private readonly renewed = new Set<number>();

  /** Executes a request as the caller `name`. The names n0, n1, ... are gateways, and all other names are clients. */
  run(name: string, request: StateOperation): object {
    const owner = /^n\d$/.test(name) ? '' : name;
    const outcome = this.outcomeOf(name, owner, request);
    return { revision: this.revision, ...outcome };
  }

  endBatch(): void {
    this.renewed.clear();
  }

  /** Returns the entries under a prefix, sorted by key. The keys are ASCII. */
  below(prefix: string): Entry[] {
    return [...this.entries.values()]
      .filter(({ key }) => key.startsWith(prefix))
      .sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  private outcomeOf(name: string, owner: string, request: StateOperation): object {
    if (request.op === 'put' || request.op === 'delete') return this.write(owner, request);
    const refusal = this.refusal(owner, request);
    if (refusal !== undefined) return refusal;
    switch (request.op) {
      case 'get':
        return { entry: this.entries.get(request.key) ?? null };
      case 'delete_prefix': {
        const steps = this.below(request.prefix).map(({ key }) => ({ op: 'delete', key }) as const);
        return { deleted: this.steps(steps).length };
      }
      case 'txn': {
        const steps = request.then ?? [];
        return steps.map((step) => this.refusal(owner, step)).find(Boolean) ?? { results: this.steps(steps) };
      }
      case 'grant':
        this.leases.set(++this.revision, { owner, renewals: 0, said: new Set() });
        return { lease: this.revision };
      case 'renew':
        return { ended: request.leases.filter((id) => !this.renew(owner, id)) };
      case 'revoke':
        return this.end(request.lease);
      case 'expire':
        for (const [id, renewals] of request.leases) {
          const lease = this.leases.get(id);
          if (lease?.renewals === renewals && lease.said.add(name).size > 1) this.end(id);
        }
        return {};
      case 'acquire':
        return this.acquire(request.name, request.lease, request.permits ?? 1);
      case 'lock':
        return this.lock(owner, request);
      case 'cancel_lock':
        return this.cancel(owner, request);
      case 'release': {
        const released = this.queues.get(request.name)?.some(({ lease }) => lease === request.lease) === true;
        if (released) this.revision++;
        this.leaveQueue(request.name, request.lease);
        return { released };
      }
      default:
        throw new RangeError(`the model has no ${request.op}`);
    }
  }

  private refusal(owner: string, request: StateOperation): object | undefined {
    if (!('lease' in request)) return undefined;
    const lease = this.leases.get(request.lease);
    if (lease === undefined) return { error: 'LEASE_ENDED' };
    return lease.owner === owner ? undefined : { error: 'NOT_PERMITTED' };
  }

  private write(owner: string, request: Put | Delete): object {
    const entry = this.entries.get(request.key) ?? null;
    const found = entry?.revision ?? 0;
    if ((request.if_revision ?? found) !== found) return { error: 'CONFLICT', entry };
    return this.refusal(owner, request) ?? this.steps([request])[0] ?? {};
  }

  private steps(steps: readonly Step[]): object[] {
    if (steps.some(({ op, key }) => op === 'put' || (op === 'delete' && this.entries.has(key)))) this.revision++;
    return steps.map((step) => this.step(step));
  }

  private step(step: Step): object {
    const [{ key }, { revision }] = [step, this];
    const before = this.entries.get(key);
    if (step.op === 'get') return { entry: before ?? null };
    if (step.op === 'delete') {
      if (this.entries.delete(key)) this.changes.push({ kind: 'delete', key, revision });
      return { deleted: Number(before !== undefined) };
    }
    const [created, version] = [before?.created ?? revision, (before?.version ?? 0) + 1];
    const entry = { key, value: step.value, revision, created, version, lease: step.lease ?? null };
    this.entries.set(key, entry);
    this.changes.push({ kind: 'put', ...entry });
    return {};
  }

  private renew(owner: string, id: number): boolean {
    const lease = this.leases.get(id);
    if (lease?.owner !== owner) return false;
    if (!this.renewed.has(id)) this.leases.set(id, { owner, renewals: lease.renewals + 1, said: new Set() });
    this.renewed.add(id);
    return true;
  }

  private end(id: number): object {
    this.revision++;
    this.leases.delete(id);
    for (const { key, lease } of this.below('')) if (lease === id) this.step({ op: 'delete', key });
    for (const name of this.queues.keys()) this.leaveQueue(name, id);
    return {};
  }

  private lock(owner: string, { name, call_id: id, permits = 1 }: Lock): object {
    const call = `${owner} ${id}`;
    const queue = this.queues.get(name) ?? [];
    if (this.cancelled.has(call)) return { error: 'LEASE_ENDED' };
    if ((queue[0]?.permits ?? permits) !== permits) return { error: 'CONFLICT' };
    const lease = queue.find((claim) => claim.call === call)?.lease ?? ++this.revision;
    if (!this.renew(owner, lease)) this.leases.set(lease, { owner, renewals: 0, said: new Set() });
    return { lease, ...this.acquire(name, lease, permits, call) };
  }

  private cancel(owner: string, { name, call_id: id }: CancelLock): object {
    const call = `${owner} ${id}`;
    if (!this.cancelled.has(call)) this.revision++;
    this.cancelled.add(call);
    const claim = this.queues.get(name)?.find((each) => each.call === call);
    if (claim !== undefined) this.end(claim.lease);
    return { released: claim !== undefined };
  }

  private acquire(name: string, lease: number, permits: number, call?: string): object {
    const queue = this.queues.get(name) ?? [];
    if ((queue[0]?.permits ?? permits) !== permits) return { error: 'CONFLICT' };
    if (!queue.some((claim) => claim.lease === lease)) {
      this.revision++;
      this.queues.set(name, queue);
      queue.push({ lease, permits, call, fence: queue.length < permits ? this.revision : null });
    }
    const place = queue.findIndex((claim) => claim.lease === lease);
    return { fence: queue[place]?.fence, ahead: place < permits ? null : place - permits };
  }

  private leaveQueue(name: string, id: number): void {
    const queue = (this.queues.get(name) ?? []).filter(({ lease }) => lease !== id);
    for (const claim of queue.slice(0, queue[0]?.permits)) claim.fence ??= this.revision;
    this.queues.set(name, queue);
  }
}
