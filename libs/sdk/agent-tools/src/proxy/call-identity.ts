import { createHmac } from 'node:crypto';
import { actionDigest, type Ticket } from '@concordat/client';
import { type ActionCall, hasRun } from '@concordat/client/internal';
import { sha256 } from '@concordat/tooling';
import { recordIn } from './call-records';
import { isFields } from './json-rpc';
import { type RecordId } from './proxy-store';
import { type ProtectedCall } from './screening';

/** The server that a ticket is for. */
export interface ServerDescription {
  /** What the approvers see. */
  readonly shown: { readonly name: string; readonly cwd?: string };
  /** The command line, or the URL and the headers. It may contain credentials, so tickets contain only a keyed hash. */
  readonly identity: string;
  /** The environment variables of a server without a name. An approval is valid only for them. */
  readonly environment?: string;
  /** The environment variables with credentials, of a server with a name. Version 0.3.0 ignored them. */
  readonly credentials?: string;
}

/** Only version 0.3.0 creates nonces of this form. */
const OLD_NONCE = /^[0-9a-f]{16}$/;

export const shortHash = (...parts: readonly unknown[]): string => sha256(JSON.stringify(parts)).slice(0, 32);

/** Even the server's name is left out, because its default contains a version or an address. */
const withoutServer = (args: unknown): unknown => (isFields(args) ? { ...args, server: null } : args);

/** What identifies a tool call and its caller, who is a client key with a server and that server's credentials. */
export class CallIdentity {
  /** Identifies the server. The hash has a secret key, so that readers cannot test guesses of a password with it. */
  readonly fingerprint: string;
  /** Identifies the action for every caller. */
  readonly actionName: string;
  /** The name of a new record. Unlike in version 0.3.0, it does not depend on the rule's cost. */
  readonly name: string;
  /** The names under which the call may have a record, that of version 0.3.0 first. */
  readonly names: readonly string[];
  readonly request: Omit<ActionCall['request'], 'key'>;
  private readonly digest: string;

  constructor(
    private readonly clientId: string | undefined,
    private readonly server: ServerDescription,
    private readonly secret: Uint8Array,
    { tool, input, terms: { kind, resource, cost } }: ProtectedCall,
  ) {
    this.fingerprint = this.keyedHash(server.identity);
    const args = { server: { ...server.shown, fingerprint: this.fingerprint }, tool, input };
    const purpose = `a tool call for the MCP server ${server.shown.name}`;
    this.request = { kind, resource, arguments: args, costMax: cost, purpose };
    this.digest = actionDigest(this.request);
    this.actionName = shortHash(actionDigest({ kind, resource, arguments: withoutServer(args) }));
    this.name = this.boundTo(this.oldNameAt(0), server.credentials);
    this.names = [...new Set([this.oldNameAt(cost ?? 0), this.name])];
  }

  callWith(key: string): ActionCall {
    return { request: { ...this.request, key }, keyedBy: 'default', comparable: withoutServer };
  }

  /** Returns true if this caller has made the record for this call. `cost` is that of the rule at the time. */
  owns({ name, nonce }: RecordId, cost = this.request.costMax ?? 0): boolean {
    return name === this.name || (OLD_NONCE.test(nonce) && name === this.oldNameAt(cost));
  }

  ownsTicket(ticket: Ticket): boolean {
    const { key, requester, digest, cost_max: cost } = ticket;
    const record = recordIn(key);
    if (record === undefined || requester !== this.clientId || digest !== this.digest) return false;
    // A ticket that has not run may be replaced by one with the new cost, and no retry would then recognise its key.
    return this.owns(record) || (hasRun(ticket) && this.owns(record, cost));
  }

  /** Returns the name of the note which says that this caller has learnt the ticket's outcome. */
  reportName({ id, key }: Ticket): string {
    return shortHash(this.name, key, id);
  }

  /** Returns the name that version 0.3.0 gives the call in any environment, and the note about its last run. */
  oldCallName(cost = this.request.costMax ?? 0): string {
    return shortHash(this.clientId, this.digest, cost);
  }

  private oldNameAt(cost: number): string {
    return this.boundTo(this.oldCallName(cost), this.server.environment);
  }

  private boundTo(name: string, variables: string | undefined): string {
    return variables === undefined ? name : this.keyedHash(name + variables);
  }

  private keyedHash(text: string): string {
    return createHmac('sha256', this.secret).update(text).digest('hex').slice(0, 32);
  }
}
