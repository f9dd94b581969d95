import { POOL } from '@concordat/shared-state';
import type { Census } from './census';
import type { ClientModel, Findings } from './model';
import { quotaOf, shareOf } from './shares';

/** Checks which signers get a deduplication record (Spec §17.3). No schedule lasts until a record expires. */
export class RecordChecker {
  private readonly signers = new Set<string>();
  /** The number of records in each group. Those without a group are under POOL. */
  private readonly sizes = new Map<string, number>();

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
  ) {}

  /** `owner` is the client for which the envelope's first request acts. It is undefined if the signer always has room. */
  check(signer: string, owner: string | undefined, isRefused: boolean, census: Census): void {
    const { sizes, signers, findings } = this;
    const groups = signers.has(signer) ? [] : this.groupsOf(owner, census);
    const full = groups.find(({ name, max }) => (sizes.get(name) ?? 0) >= max);
    findings.expect('client-records', `whether ${signer} is refused`, isRefused, full !== undefined);
    if (full !== undefined) {
      findings.reach(`${full.kind}_records`);
      return;
    }
    signers.add(signer);
    for (const { name } of groups) sizes.set(name, (sizes.get(name) ?? 0) + 1);
  }

  private groupsOf(
    owner: string | undefined,
    census: Census,
  ): { kind: 'client' | 'party' | 'pool'; name: string; max: number }[] {
    const { model } = this;
    if (owner === undefined) return [{ kind: 'pool', name: POOL, max: Infinity }];
    const client = model.clients.get(owner);
    if (client?.state !== 'admitted' || !model.parties.includes(client.party))
      return [{ kind: 'pool', name: POOL, max: shareOf(model, census, POOL, 'records') }];
    return [
      { kind: 'client', name: owner, max: quotaOf(model, census, owner, 'records') },
      { kind: 'party', name: client.party, max: shareOf(model, census, client.party, 'records') },
    ];
  }
}
