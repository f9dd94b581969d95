import { toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import { admissionBytes } from '../clients/client-record';
import type { AdmitClient, Holdings, QuotaReport } from '../clients/types';
import { idOf, keyOf, signatureOf } from './bench';
import { TicketBench, type Answer } from './ticket-bench';

/** Returns the request with which a party admits the key of `client`, by default under that name. */
export const admissionOf = (party: string, client: string, name = client, swarmId = ZERO_DIGEST): AdmitClient => ({
  op: 'admit_client',
  party,
  name,
  role: 'proposer',
  key: toBase64Url(keyOf(client)),
  proof: toBase64Url(signatureOf(client, admissionBytes(swarmId, party, name))),
});

/** A TicketBench with shortcuts for admitted clients. */
export class ClientBench extends TicketBench {
  admit(
    party: string,
    client: string,
    fields: { [Name in keyof AdmitClient]?: AdmitClient[Name] | undefined } = {},
  ): Answer {
    return this.run(party, { ...admissionOf(party, client, fields.name), ...fields } as AdmitClient);
  }

  revokeClient(by: string, client: string): Answer {
    return this.run(by, { op: 'revoke_client', id: idOf(client) });
  }

  put(client: string, key: string, value = 'v'): Answer {
    return this.run(client, { op: 'put', key, value });
  }

  /** Returns the share of a party or the pool. */
  share(name: string): QuotaReport | undefined {
    return this.state.clients.quotas().find(({ holder }) => holder === name);
  }

  heldBy(client: string): Holdings | undefined {
    const { clients } = this.state;
    return clients.quotas(clients.get(idOf(client)))[0]?.used;
  }
}
