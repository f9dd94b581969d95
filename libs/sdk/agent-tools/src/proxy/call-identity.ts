import { createHmac } from 'node:crypto';
import { actionDigest, type Ticket } from '@concordat/client';
import { type ActionCall, hasOldNonce, hasRun } from '@concordat/client/internal';
import { callerIdOf } from '@concordat/shared-state';
import { sha256 } from '@concordat/tooling';
import { recordIn } from './call-records';
import { type RecordId } from './proxy-store';
import { type ProtectedCall } from './screening';
import { claimIn, sharedKey, turnIn } from './shared-keys';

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

export const shortHash = (...parts: readonly unknown[]): string => sha256(JSON.stringify(parts)).slice(0, 32);

/** Even the server's name is left out, because its default contains a version or an address. */
const ANY_SERVER = { ignored: [['server']] };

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
  /** Names this caller in the purpose of a ticket with a shared key. It outlasts the ticket. */
  private readonly callerId: string;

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
    this.actionName = shortHash(actionDigest({ kind, resource, arguments: { ...args, server: null } }));
    this.name = this.boundTo(this.oldNameAt(0), server.credentials);
    this.callerId = this.name.slice(0, 16);
    this.names = [...new Set([this.oldNameAt(cost ?? 0), this.name])];
  }

  keyOf({ name, nonce }: RecordId): string {
    const claim = claimIn(nonce);
    return claim === undefined ? `mcp/${name}/${nonce}` : sharedKey(this.actionName, claim.turn);
  }

  callWith(record: RecordId): ActionCall {
    const claim = claimIn(record.nonce);
    return {
      request: { ...this.request, key: this.keyOf(record), again: claim?.again },
      keyedBy: 'default',
      tolerance: ANY_SERVER,
      caller: claim && { label: 'caller', id: this.callerId, others: 'excluded', ownsUnmarked: false },
    };
  }

  /** Returns true if this caller has made the record for this call. `cost` is that of the rule at the time. */
  owns(record: RecordId, cost = this.request.costMax ?? 0): boolean {
    return record.name === this.name || (hasOldNonce(record) && record.name === this.oldNameAt(cost));
  }

  ownsTicket(ticket: Ticket): boolean {
    const { key, requester, digest, cost_max: cost, partial } = ticket;
    const record = recordIn(key);
    const isSame = partial !== undefined || (requester === this.clientId && digest === this.digest);
    if (record === undefined || !isSame) return false;
    if (turnIn(key) !== undefined) return callerIdOf(ticket) === this.callerId;
    // A ticket that has not run may be replaced by one with the new cost, and no retry would then recognise its key.
    return this.owns(record) || (hasRun(ticket) && this.owns(record, cost));
  }

  /** Returns true if another caller has taken a shared key. */
  isTaken(ticket: Ticket): boolean {
    return turnIn(ticket.key) !== undefined && !this.ownsTicket(ticket);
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
