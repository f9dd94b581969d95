import { callerIdOf, type Ticket } from '@concordat/shared-state';
import { checkedRequest, hasCode, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { actionDigest } from '../tickets/action-digest';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { ActionCall, CommandOf } from './action-call';
import { revokeCommand } from './advice';
import type { EarlierRuns } from './earlier-runs';
import { purposeOf } from './purpose';
import {
  effectiveCost,
  hasRun,
  hiddenOpenTicket,
  isRejected,
  isUnfinished,
  isUnstarted,
  isUnused,
  isVotedDown,
  withdraw,
} from './ticket-states';

const OTHER_ACTION =
  'for other arguments or another cost, so this call did not run: for a new action, choose a new ticket key';

const notComparable = ({ state }: Ticket): string =>
  `which is ${state}, and whose arguments are not available and were not exactly those of this call. This call did not run: only for a new action, choose a new ticket key`;

const keyReused = (ticket: Ticket, text: string): StateError =>
  new StateError('KEY_REUSED', `the key has ticket ${ticket.id}, ${text}`, { ticket });

/**
 * Decides which ticket belongs to a call (docs/actions.md). A ticket is only ever replaced under its own key, so the
 * members ensure that concurrent calls, also those of earlier releases, cannot run the action twice.
 *
 * `find` chooses the key, and the first row that matches its ticket decides. `ticket-states.ts` defines "unused" and
 * "rejected". A caller is a protected function, and a client is a signing key. The selection starts again after a
 * withdrawal, after `requireEnded`, and if a concurrent call wins the request.
 *
 * | The key's ticket     | Condition                                                | Result         |
 * | -------------------- | -------------------------------------------------------- | -------------- |
 * | none                 | this call's last ticket was granted or had started       | UNKNOWN_TICKET |
 * |                      | otherwise                                                | request        |
 * | unused or rejected   | the option `again` names it                              | request        |
 * |                      | `asksAgain` is false, and it is for another action       | KEY_REUSED     |
 * |                      | `asksAgain` is false, and it is `lapsed` or `no_effect`  | WRONG_STATE    |
 * | unused               | otherwise                                                | request        |
 * | rejected             | `asksAgain`, and the action differs or the cost is lower | request        |
 * |                      | it is another caller's, or partial                       | request        |
 * |                      | approvers voted it down, and the user chose the key      | use            |
 * |                      | it is another client's                                   | request        |
 * |                      | otherwise                                                | use            |
 * | any other state      | it is for another action                                 | KEY_REUSED     |
 * |                      | it is partial, and `asked` or `granted`                  | KEY_REUSED     |
 * | another caller's     | `others` is 'excluded'                                   | KEY_REUSED     |
 * |                      | it is `started` or `unsure`                              | `requireEnded` |
 * |                      | it is `asked`, and this call may withdraw it             | withdraw       |
 * |                      | otherwise                                                | KEY_REUSED     |
 * | `asked` or `granted` | it is another client's                                   | KEY_REUSED     |
 * |                      | the call's cost is not higher                            | use            |
 * |                      | this call may withdraw it                                | withdraw       |
 * |                      | otherwise                                                | KEY_REUSED     |
 * | running or has run   | always                                                   | use            |
 */
export class TicketChoice {
  /** The ticket that was selected last. */
  current: Ticket | undefined;
  private readonly digest: string;

  constructor(
    private readonly tickets: SwarmTickets,
    private readonly call: ActionCall,
    private readonly earlier: EarlierRuns,
    private readonly command: CommandOf,
  ) {
    const { kind, key, purpose, costMax } = call.request;
    // An invalid request must fail before it withdraws a ticket.
    checkedRequest({ op: 'ask', kind, key, purpose, cost_max: costMax });
    this.digest = actionDigest(call.request);
  }

  async select(options: CallOptions): Promise<Ticket> {
    const { key, known } = await this.find(options);
    if (known === null) this.checkNotDropped();
    const verdict = known === null ? 'replace' : await this.examine(known, options);
    const ticket = verdict === 'replace' ? await this.request(key, known, options) : verdict === 'use' ? known : null;
    if (ticket === null) return this.select(options);
    this.current = ticket;
    return ticket;
  }

  /** Returns the call's key and its ticket. The first caller gets the key that version 0.3.0 uses. */
  private async find(options: CallOptions): Promise<{ readonly key: string; readonly known: Ticket | null }> {
    const { request, caller } = this.call;
    const ticketOf = (key: string): Promise<Ticket | null> =>
      this.tickets.find(request.kind, key, { ...options, action: request });
    const known = await ticketOf(request.key);
    if (caller?.others !== 'separate') return { key: request.key, known };
    const key = `${request.key}/${caller.keySuffix ?? caller.id}`;
    const own = await ticketOf(key);
    if (own !== null) return { key, known: own };
    if (known === null || !this.hasOtherCaller(known)) return { key: request.key, known };
    if (callerIdOf(known) !== undefined || !hasRun(known)) return { key, known: null };
    throw keyReused(
      known,
      `which is ${known.state} and does not say for which caller. This call may be its retry, so it did not run: to run it, set the option \`key\``,
    );
  }

  /** With a short `keep_ms`, another call's run can end and be forgotten between two reads of a waiting call. */
  private checkNotDropped(): void {
    const { current } = this;
    if (current !== undefined && (current.state === 'granted' || isUnfinished(current)))
      throw new StateError(
        'UNKNOWN_TICKET',
        `ticket ${current.id} ended and was deleted while this call waited: check whether the action has run before you retry, and raise the policy's keep_ms`,
      );
  }

  private hasOtherCaller(ticket: Ticket): boolean {
    const { caller, request } = this.call;
    if (caller === undefined) return false;
    const id = callerIdOf(ticket);
    if (id !== undefined) return id !== caller.id;
    // A caller's own key shows whose ticket it is.
    if (caller.ownsUnmarked === false) return ticket.key === request.key;
    // Without a caller's id, only the purpose can show that the approvers agreed to something else.
    return caller.others === 'blocked' && isUnstarted(ticket) && ticket.purpose !== (request.purpose ?? '');
  }

  /** A partial ticket has no arguments to compare generated values with, but a default key is derived from its action. */
  private isForCall({ digest, resource, partial }: Ticket): boolean {
    const { request, keyedBy } = this.call;
    if (partial !== undefined && keyedBy === 'default') return true;
    return digest === this.digest && resource === (request.resource ?? '');
  }

  /** Decides whether the call uses or replaces the key's ticket, or has changed it. Throws if the ticket blocks the call. */
  private async examine(ticket: Ticket, options: CallOptions): Promise<'use' | 'replace' | 'changed'> {
    const { costMax } = this.call.request;
    const isSame = this.isForCall(ticket);
    if (isUnused(ticket) || isRejected(ticket)) return this.examineEnded(ticket, isSame, options);
    if (!isSame) throw keyReused(ticket, ticket.partial === undefined ? OTHER_ACTION : notComparable(ticket));
    if (ticket.partial !== undefined && isUnstarted(ticket))
      throw keyReused(
        ticket,
        `which another client requested, and which is ${ticket.state}. This restricted client can neither see nor use it. If that client will not run it, an operator must run ${this.revoke(ticket)}. Then repeat this call`,
      );
    if (this.hasOtherCaller(ticket)) return this.examineOtherFunction(ticket, options);
    if (!isUnstarted(ticket)) return 'use';
    if (await this.isOfOtherClient(ticket, options))
      throw keyReused(
        ticket,
        `which the client ${ticket.requester} requested, and this client cannot use its approval. If that client will not run it, run ${this.revoke(ticket)} and repeat this call`,
      );
    if (effectiveCost(ticket, costMax) <= ticket.cost_max) return 'use';
    if (!this.mayWithdraw(ticket)) throw keyReused(ticket, OTHER_ACTION);
    await withdraw(this.tickets, ticket, 'the same call now declares a higher cost', options);
    return 'changed';
  }

  private async examineEnded(ticket: Ticket, isSame: boolean, options: CallOptions): Promise<'use' | 'replace'> {
    const { request, asksAgain = true } = this.call;
    if (ticket.id === request.again) return 'replace';
    if (!asksAgain && !isSame) throw keyReused(ticket, OTHER_ACTION);
    if (!asksAgain && (ticket.state === 'lapsed' || ticket.state === 'no_effect'))
      throw new StateError('WRONG_STATE', `ticket ${ticket.id} is ${ticket.state}`, { ticket });
    const isCorrected = !isSame || effectiveCost(ticket, request.costMax) < ticket.cost_max;
    if (isUnused(ticket) || (asksAgain && isCorrected) || this.hasOtherCaller(ticket)) return 'replace';
    // Only the members know why a hidden ticket ended: see `request`.
    if (ticket.partial !== undefined) return 'replace';
    // The user's key names the same action for every client, such as the one that replaces a revoked client.
    if (this.call.keyedBy === 'user' && isVotedDown(ticket)) return 'use';
    return (await this.isOfOtherClient(ticket, options)) ? 'replace' : 'use';
  }

  /** The other function may be an earlier version of this one, so the call must not run beside it or after it. */
  private async examineOtherFunction(ticket: Ticket, options: CallOptions): Promise<'changed'> {
    if (this.call.caller?.others === 'excluded') throw keyReused(ticket, "which is another caller's");
    if (isUnfinished(ticket)) await this.earlier.requireEnded(ticket, options);
    else if (ticket.state === 'asked' && this.mayWithdraw(ticket))
      await withdraw(this.tickets, ticket, 'another function or version has made the same call', options);
    else
      throw keyReused(
        ticket,
        `which is ${ticket.state} for another function named ${ticket.kind}, or for another version of this one. This call did not run. ` +
          `If it is the same action, set the option \`kind\` to '${ticket.kind}'. Otherwise, give each function its own option \`kind\``,
      );
    return 'changed';
  }

  /** A call that has had a ticket withdraws no other, because two calls could otherwise take turns for ever. */
  private mayWithdraw({ requester }: Ticket): boolean {
    return requester === this.tickets.id && this.current === undefined;
  }

  /**
   * Returns true if this client cannot start another client's ticket, or must not: with a default key, a requester that
   * executes its own tickets may be another tenant.
   */
  private async isOfOtherClient(ticket: Ticket, options: CallOptions): Promise<boolean> {
    const { id = '' } = this.tickets;
    if (ticket.requester === id) return false;
    const { executors } = await this.tickets.policy(ticket.policy, { ...options, version: ticket.policy_version });
    return executors.includes(ticket.requester) && (this.call.keyedBy !== 'user' || !executors.includes(id));
  }

  /** Requests a new ticket. Resolves with null if a different call has taken the key in the meantime. */
  private async request(key: string, known: Ticket | null, options: CallOptions): Promise<Ticket | null> {
    const { tickets, call } = this;
    const equal = await this.earlier.checkEqual(key, options);
    const runs = equal.filter(hasRun);
    await call.checkEarlier?.(runs);
    const misjudged = known && (await this.earlier.ranDespiteSettlement(known));
    const purpose = purposeOf(call, misjudged ?? equal.find(isUnfinished) ?? runs[0] ?? equal[0]);
    // Without `again`, members replace a hidden ticket unless its approvers have rejected this action.
    const mayBeRejected = known?.partial !== undefined && known.state === 'refused' && call.keyedBy === 'user';
    const again = mayBeRejected ? call.request.again : known?.id;
    try {
      const ticket = await tickets.request({ ...call.request, key, purpose, again }, options);
      if (mayBeRejected && ticket.id === known.id) return ticket;
      return ticket.purpose === purpose && ticket.requester === tickets.id ? ticket : null;
    } catch (thrown) {
      if (hasCode(thrown, 'KEY_REUSED') || hiddenOpenTicket(thrown) !== undefined) return null;
      throw thrown;
    }
  }

  private revoke(ticket: Ticket): string {
    return revokeCommand(ticket, this.command, this.tickets.id);
  }
}
