import { randomBytes } from 'node:crypto';
import { nativeHash } from '@concordat/crypto';
import { genesisFromJson, swarmId } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { registrationBy, seededSigner, signInBy, SoftwarePasskey } from '@concordat/shared-state/testing';
import { until } from '@concordat/until';

/** Calls a route under `/api/v1/`, and returns the body of the response. */
export type MemberCall = (path: string, body: object | undefined, bearer: string) => Promise<unknown>;

/** What a device stores: the seed of its private key, and the user handle from its enrolment. */
export interface StoredPasskey {
  readonly seed: string;
  readonly handle: string;
}

interface Prompt {
  readonly options: { readonly challenge: string; readonly user: { readonly id: string } };
}

interface Listing {
  readonly revision: number;
  readonly results: readonly [{ readonly tickets: readonly Ticket[] }];
}

export const overHttp =
  (url: string): MemberCall =>
  async (path, body, bearer) => {
    const headers = { authorization: `Bearer ${bearer}`, 'content-type': 'application/json' };
    return (
      await fetch(`${url}/api/v1/${path}`, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) })
    ).json();
  };

/** Makes the calls of the approvers' page without a browser. All methods reject with the member's error code. */
export class ApproverDevice {
  readonly passkey: SoftwarePasskey;
  session = '';
  private handle: string;

  constructor(
    party: string,
    readonly link: string,
    private readonly send: MemberCall,
    { seed, handle }: StoredPasskey = { seed: randomBytes(8).toString('hex'), handle: '' },
  ) {
    this.passkey = new SoftwarePasskey(party, new URL(link).origin, seededSigner(seed));
    this.handle = handle;
  }

  async enrol(): Promise<this> {
    const request = { invitation: this.link.split('#invite=')[1], origin: this.passkey.passkey.origin };
    const { options } = await this.call<Prompt>('invitation', request);
    this.handle = options.user.id;
    return this.start('enrol', { ...request, credential: registrationBy(this.passkey, options.challenge) });
  }

  async signIn(): Promise<this> {
    const { options } = await this.call<Prompt>('challenge', {});
    return this.start('sign-in', { credential: signInBy(this.passkey, options.challenge, this.handle) });
  }

  async tickets(): Promise<readonly Ticket[]> {
    return (await this.list()).results[0].tickets;
  }

  async approve({ id, digest, cost_max }: Ticket): Promise<Ticket> {
    const { genesis } = await this.call<{ genesis: unknown }>('trust');
    const fields = { ticket: id, digest, cost_max, approve: true, revision: (await this.list()).revision };
    const vote = this.passkey.vote(swarmId(nativeHash, genesisFromJson(genesis)), fields);
    return (await this.call<{ ticket: Ticket }>('vote', { ...vote, op: undefined })).ticket;
  }

  private list(): Promise<Listing> {
    return this.call(`read/${randomBytes(32).toString('hex')}`, {
      reads: [{ op: 'list_tickets' }],
      reader: this.passkey.id,
    });
  }

  private async start(path: string, request: object): Promise<this> {
    this.session = (await this.call<{ session: string }>(path, request)).session;
    return this;
  }

  private async call<T>(path: string, body?: object): Promise<T> {
    const response = await until(`a final response to ${path}`, async () => {
      const reply = (await this.send(`approver/${path}`, body, this.session)) as { error?: { code: string } };
      return !['ACCESS_PENDING', 'NO_READ_QUORUM'].includes(reply.error?.code ?? '') && reply;
    });
    if (response.error !== undefined) throw new Error(JSON.stringify(response.error));
    return response as T;
  }
}
