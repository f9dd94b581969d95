import { StateError } from '@concordat/client';
import { type ClientChange } from './client-store';
import { type Sponsor } from './sponsor';
import { isNoMember, isUndecided } from './swarm-access';

/** Resolves when the swarm has executed a change. The member may order it too: a repeated change has no effect. */
export const order = ({ swarm }: Sponsor, change: ClientChange): Promise<unknown> =>
  swarm.call((clients, limits) =>
    change.op === 'admit_client' ? clients.admit(change, limits) : clients.revoke(change.id, limits),
  );

/** Orders the waiting changes of a client, so that a new change cannot overtake them. The member reports refusals. */
export async function orderQueued(sponsor: Sponsor, id: string): Promise<void> {
  for (const change of sponsor.store?.changes() ?? [])
    if (change.id === id && change.error === undefined)
      await order(sponsor, change.request).catch((thrown: unknown) => {
        if (isUndecided(thrown) || !(thrown instanceof StateError)) throw thrown;
      });
}

/** Returns true if the member can later order a change that has failed with `thrown`. */
export function canWait({ store, folder }: Sponsor, thrown: unknown): boolean {
  // A party that joins can prepare its clients before the operators have added its member.
  return store !== undefined && (isUndecided(thrown) || (isNoMember(thrown) && folder?.own().join !== undefined));
}
