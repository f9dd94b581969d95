import { OUTCOMES } from '@concordat/protocol';
import { POOL } from '@concordat/shared-state';
import type { Census } from './census';
import type { ClientModel, Findings } from './model';
import { quotaOf, shareOf } from './shares';

/** A group of records with its limit. The records without a group have the name POOL. */
interface Group {
  readonly kind: 'client' | 'party' | 'pool' | 'reserved';
  readonly name: string;
  readonly max: number;
}

/** Checks which signers get a deduplication record (Spec §9.5, §17.3). */
export class RecordChecker {
  private readonly records = new Map<string, { readonly groups: readonly Group[]; readonly forgetAfter: number }>();
  private hasDropped = false;

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
  ) {}

  /** `owner` is the key for which the envelope's first request acts. It is undefined if the signer always has room. */
  check(signer: string, owner: string | undefined, outcome: number, census: Census): void {
    const { records, findings, model } = this;
    const known = records.get(signer)?.groups;
    const wasFull = known === undefined && this.groupsOf(owner, census).some((group) => this.isFull(group));
    if (wasFull && !this.hasDropped) this.dropExpired(census);
    if (outcome === OUTCOMES.expired) return;
    const groups = known ?? this.groupsOf(owner, census);
    const full = wasFull ? groups.find((group) => this.isFull(group)) : undefined;
    findings.expect('client-records', `whether ${signer} is refused`, outcome === OUTCOMES.refused, full !== undefined);
    if (full !== undefined) {
      findings.reach(`${full.kind}_records`);
      return;
    }
    if (wasFull) findings.reach('room_after_expiry');
    if (groups[0]?.kind === 'reserved') findings.reach('reserved_record_used');
    const keptMs = signer.startsWith('c:') ? model.table.requestLifetimeMaxMs + model.table.logTimeBoundMs : Infinity;
    records.set(signer, { groups, forgetAfter: model.time + keptMs });
  }

  endBatch(hasCheckpoint: boolean, census: Census): void {
    if (hasCheckpoint) this.dropExpired(census);
    this.hasDropped = false;
  }

  private dropExpired({ leases }: Census): void {
    const renewers = new Set([...leases.values()].map(({ renewer }) => renewer));
    for (const [signer, { forgetAfter }] of this.records)
      if (forgetAfter < this.model.time && !renewers.has(signer.slice(2))) this.records.delete(signer);
    this.hasDropped = true;
  }

  private isFull({ name, max }: Group): boolean {
    return [...this.records.values()].filter(({ groups }) => groups.some((each) => each.name === name)).length >= max;
  }

  private groupsOf(owner: string | undefined, census: Census): Group[] {
    const { model } = this;
    if (owner === undefined) return [{ kind: 'pool', name: POOL, max: Infinity }];
    const client = model.clientActingWith(owner);
    if (client?.state === 'admitted' && (client.key_id ?? client.id) === owner && model.parties.includes(client.party))
      return [
        { kind: 'client', name: client.id, max: quotaOf(model, census, client.id, 'records') },
        { kind: 'party', name: client.party, max: shareOf(model, census, client.party, 'records') },
      ];
    const pool: Group = { kind: 'pool', name: POOL, max: shareOf(model, census, POOL, 'records') };
    if (!model.reserved.has(owner) || !this.isFull(pool)) return [pool];
    const { clientsMax, operators, members } = model.table;
    return [{ kind: 'reserved', name: owner, max: Math.ceil(clientsMax / 16 / (operators.length + members.length)) }];
  }
}
