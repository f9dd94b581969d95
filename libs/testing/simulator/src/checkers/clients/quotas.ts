import { isFailure, POOL, TICKET_BOUNDS, type StateOperation } from '@concordat/shared-state';
import type { ClientEvent } from '../../clients/reach';
import { ENTRY_HEAD_BYTES, HELD, type Census, type Held } from './census';
import type { ClientModel, Findings, Step } from './model';
import { quotaOf, shareOf } from './shares';

/** The operations that create items. Other requests may let an existing ticket or lease grow beyond a quota. */
const CREATING: readonly StateOperation['op'][] = [
  'put',
  'txn',
  'grant',
  'lock',
  'acquire',
  'ask',
  'upload_arguments',
  'admit_client',
];
/** An upper bound for the bytes that a lease, a lock, a ticket or a client record needs beyond its request's. */
const ITEM_BYTES_MAX = 1200;

/** One quota or share that applies to a request. */
interface Ceiling {
  readonly kind: 'client' | 'keyless' | 'party' | 'pool';
  readonly holder: string;
  readonly contains: (account: string) => boolean;
  readonly maxOf: (resource: Held) => number;
}

/** Returns the steps on single keys that a request may execute. */
export function keyStepsOf(request: StateOperation): Extract<StateOperation, { op: 'get' | 'put' | 'delete' }>[] {
  if (request.op === 'txn') return [...(request.then ?? []), ...(request.else ?? [])];
  return request.op === 'get' || request.op === 'put' || request.op === 'delete' ? [request] : [];
}

/** Returns the most that a request can add to an account. For a `put` without a lease, this is the exact amount. */
function needOf({ request, before }: Step, account: string, resource: Held): number {
  if (request.op === 'ask' && request.parts !== undefined && resource === 'bytes') return Infinity;
  if (request.op === 'upload_arguments' && resource === 'bytes')
    return Math.max(request.data.length, TICKET_BOUNDS.smallPartBytes) + ITEM_BYTES_MAX;
  if (request.op !== 'put' && request.op !== 'txn')
    return resource === 'bytes' ? JSON.stringify(request).length + ITEM_BYTES_MAX : 1;
  let need = 0;
  for (const put of keyStepsOf(request)) {
    if (put.op !== 'put') continue;
    const old = before.keys.get(put.key);
    const released = old?.account === account ? old.bytes : 0;
    const entry =
      1 + put.key.length + ENTRY_HEAD_BYTES + put.value.length + (account === POOL ? 0 : 1 + account.length);
    const attachment = put.lease === undefined ? 0 : 10 + put.key.length;
    need += resource === 'bytes' ? Math.max(0, entry + attachment - released) : Number(released === 0);
  }
  return need;
}

/** Checks that items count against the right account, and that requests fail exactly at a quota or share (Spec §17.3). */
export class QuotaChecker {
  /** The accounts that have created an item. */
  readonly holders = new Set<string>();
  private readonly wasFull = new Set<string>();

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
  ) {}

  /** Call this before the step is applied to the model. */
  check(step: Step): void {
    const { actor, request, result } = step;
    const account = request.op === 'admit_client' ? `#${request.party}` : this.model.accountOf(actor);
    if (!isFailure(result)) {
      // An application's keys do not count against its caller.
      this.checkAccounts(step, request.op === 'call_app' ? POOL : account);
      if (request.op === 'call_app' && account !== POOL) this.findings.reach('app_call_by_admitted_client');
      for (const ceiling of this.ceilingsOf(account, step)) this.checkWithin(step, ceiling);
    } else if (result.holder !== undefined) this.checkFull(step, account, result.limit as Held, result.max);
  }

  /** Returns the most bytes that a request lacks on this census, for each quota or share that it may exceed. */
  missingBytes(step: Step, census: Census): number[] {
    const account = this.model.accountOf(step.actor);
    return this.exceeded(step, account, 'bytes', census).map(
      ({ contains, maxOf }) => census.sum(contains).bytes + needOf(step, account, 'bytes') - maxOf('bytes'),
    );
  }

  /** Returns the ceilings that a request may exceed, if it is executed on this census. */
  private exceeded(step: Step, account: string, resource: Held, census: Census): Ceiling[] {
    const need = needOf(step, account, resource);
    return this.ceilingsOf(account, step).filter(
      ({ contains, maxOf }) => need > 0 && census.sum(contains)[resource] + need > maxOf(resource),
    );
  }

  private ceilingsOf(account: string, { actor, request, before }: Step): Ceiling[] {
    if (!CREATING.includes(request.op) || actor.hasOperatorRights) return [];
    const { model } = this;
    const party = model.partyOf(account);
    const own = { holder: account, contains: (each: string) => each === account };
    const share = (resource: Held): number => shareOf(model, before, party ?? POOL, resource);
    if (party === undefined) {
      const ofBytes = request.op === 'ask' || request.op === 'upload_arguments' ? 1 : 7 / 8;
      return [
        {
          ...own,
          kind: 'pool',
          maxOf: (resource) => Math.ceil(share(resource) * (resource === 'bytes' ? ofBytes : 1)),
        },
      ];
    }
    const ofParty: Ceiling = {
      kind: 'party',
      holder: party,
      contains: (each) => model.partyOf(each) === party,
      maxOf: share,
    };
    if (account.startsWith('#')) return [ofParty];
    const kind = account.startsWith('@') ? 'keyless' : 'client';
    return [{ ...own, kind, maxOf: (resource) => quotaOf(model, before, account, resource) }, ofParty];
  }

  private checkAccounts({ request, result, before, after }: Step, account: string): void {
    const isElse = request.op === 'txn' && 'succeeded' in result && !result.succeeded;
    const steps = request.op === 'txn' ? (request[isElse ? 'else' : 'then'] ?? []) : keyStepsOf(request);
    const written = new Set<unknown>(steps.filter(({ op }) => op === 'put').map(({ key }) => key));
    for (const items of ['keys', 'leases', 'claims', 'tickets'] as const) {
      // `checkFree` knows which keys pass to the party.
      if (items === 'keys' && request.op === 'free_client') continue;
      const of = (census: Census): ReadonlyMap<string | number, { readonly account: string }> => census[items];
      for (const [name, { account: found }] of of(after)) {
        const old = of(before).get(name)?.account;
        this.findings.expect(
          'client-account',
          `the account of ${name}`,
          found,
          written.has(name) ? account : (old ?? account),
        );
        if (old !== found) this.holders.add(found);
        if (old !== undefined && old !== found) this.findings.reach('key_changed_account');
      }
    }
  }

  private checkWithin({ request, before, after }: Step, { holder, contains, maxOf }: Ceiling): void {
    const old = before.sum(contains);
    const used = after.sum(contains);
    // A party may always change one of its clients.
    if (request.op === 'admit_client' && used.clients === old.clients) return;
    for (const resource of HELD.filter((each) => used[each] > old[each])) {
      this.findings.expect(
        'client-quota',
        `the excess of ${resource} of ${holder}`,
        Math.max(0, used[resource] - maxOf(resource)),
        0,
      );
      if (this.wasFull.has(`${holder} ${resource}`)) this.findings.reach('room_after_full');
    }
  }

  private checkFull(step: Step, account: string, resource: Held, max = 0): void {
    const { findings, model } = this;
    // The last attempt at the request was made after tickets had shrunk early.
    const full = this.exceeded(step, account, resource, step.after);
    const ceiling = full.find(({ maxOf }) => maxOf(resource) === max);
    findings.expect(
      'client-room',
      `the exceeded limit of ${resource}`,
      max,
      (ceiling ?? full[0])?.maxOf(resource) ?? 'none',
    );
    if (ceiling === undefined) return;
    const { kind, holder } = ceiling;
    this.wasFull.add(`${holder} ${resource}`);
    findings.reach(`${kind}_${resource}` as ClientEvent);
    if ((kind === 'party' || kind === 'pool') && model.shares.get(holder)?.[resource] === undefined)
      findings.reach('default_share_full');
  }
}
