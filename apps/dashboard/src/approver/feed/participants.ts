import {
  type AdmittedClient,
  CLIENT_BOUNDS,
  type ClientStatus,
  clientStatus,
  type Ticket,
} from '@concordat/shared-state';
import { type ClientNames, namesOf } from '@concordat/shared-state/display-names';
import type { RequesterStatus } from '../model/wording';
import type { Session } from './session';

/** The clients that some tickets name. */
export interface Participants {
  readonly names: ClientNames;
  /** A key that no party has admitted counts as active. */
  readonly statusOf: (id: string) => ClientStatus;
  readonly requesterOf: (ticket: Ticket) => RequesterStatus;
}

export async function readParticipants(session: Session, ids: readonly string[]): Promise<Participants> {
  const wanted = [...new Set(ids)].filter((id) => id !== '');
  const byId = new Map<string, AdmittedClient>();
  while (wanted.length > 0) {
    const { clients } = await session.read({ op: 'get_clients', clients: wanted.splice(0, CLIENT_BOUNDS.listed) });
    for (const client of clients) if (client !== null) byId.set(client.id, client);
  }

  function statusOf(id: string): ClientStatus {
    const client = byId.get(id);
    // Signed reads have no time, so the device's clock decides whether a client has expired.
    return client === undefined ? 'active' : clientStatus(client, Date.now(), session.hasParty(client.party));
  }

  /** A revoked client is active again with a new key, but a thief of the old key may have made the request. */
  function requesterOf({ id, requester }: Ticket): RequesterStatus {
    const status = statusOf(requester);
    return status === 'active' && (byId.get(requester)?.replaced_at ?? 0) > id ? 'replaced' : status;
  }
  return { names: namesOf([...byId.values()]), statusOf, requesterOf };
}
