import { sharedStateModule } from '@concordat/modules';
import { canonicalJson, hadFeature, utf8Text, type EpochTable } from '@concordat/protocol';
import {
  isFailure,
  type Approver,
  type PasskeyVote,
  type PolicyTerms,
  type Result,
  type SignedVote,
  type StateOperation,
  type Ticket,
  type TicketVote,
} from '@concordat/shared-state';
import type { Authenticators } from '../passkeys/authenticators';
import type { PasskeyEvent } from '../passkeys/reach';
import type { ReadLog } from '../reads/read-log';
import { requestsIn } from '../state/executed-requests';
import type { Cluster } from '../world/cluster';
import { SWARM } from './locks';

type Electorate = Pick<PolicyTerms, 'approvers' | 'rule'>;

interface ModelTicket extends Electorate {
  readonly requester: string;
  readonly votes: TicketVote[];
}

const idsOf = (approver: Approver | undefined): string[] =>
  approver === undefined ? [] : [approver.id, ...(approver.keys ?? [])];

/** Returns the ticket in a result. A vote's failure has one only if members have authenticated the voter. */
const ticketIn = (result: Result): Ticket | undefined => (result as { readonly ticket?: Ticket }).ticket;

/** An authenticated passkey that no policy lists may not read the ticket (Spec §17.7). */
const isHidden = (result: Result): boolean => isFailure(result) && result.error === 'UNKNOWN_TICKET';

function stateOf({ approvers = [], rule, requester, votes }: ModelTicket): Ticket['state'] {
  const approvals = votes.filter(({ approve }) => approve).length;
  const awaited = approvers.filter((each) => !idsOf(each).includes(requester)).length - votes.length;
  if (approvals >= Number(rule)) return 'granted';
  return approvals + awaited >= Number(rule) ? 'asked' : 'refused';
}

/** Predicts from the log which assertions members accept and which votes count, without their code (Spec §18). */
export class PasskeysChecker {
  readonly reached = new Set<PasskeyEvent>();
  private policy: Electorate = { rule: 0 };
  private readonly tickets = new Map<number, ModelTicket>();
  /** The admitted passkeys, each with a revision from which its next assertion is certainly fresh. */
  private readonly passkeys = new Map<string, { readonly party: string; freshFrom: number }>();
  private readonly revoked = new Set<string>();
  /** Whether the vote of each accepted assertion failed, by signature. */
  private readonly used = new Map<string, boolean>();
  private place = '';
  /** The time that a vote in the current batch must get, if its protocol records one. */
  private voteTime: Pick<TicketVote, 'at'> = {};

  constructor(
    private readonly cluster: Cluster,
    private readonly authenticators: Pick<Authenticators, 'isIntended'>,
  ) {}

  /** Checks the whole log, and then the votes that the members have stored. */
  check(log: ReadLog): void {
    const { cluster } = this;
    for (const block of log.blocks)
      for (const { id, envelope, value, result } of requestsIn(block)) {
        if (result === undefined || (isFailure(result) && result.error === 'ENVELOPE_FULL')) continue;
        const request = JSON.parse(utf8Text(value)) as StateOperation;
        this.place = `request ${id} (${request.op})`;
        const caller = envelope.signerKey.slice(2);
        const { table } = cluster.history.epochs.at(block.sequence);
        this.voteTime = hadFeature(table, 'ticketTimes') ? { at: block.logTime } : {};
        if (request.op === 'passkey_vote') this.checkAssertion(request, result, table);
        else if (request.op === 'vote') this.checkVote({ ...request, voter: caller }, result);
        else if (!isFailure(result)) this.apply(request, caller, result);
      }
    for (const { index, engine } of cluster.correctMembers) {
      const view = engine?.moduleView(sharedStateModule);
      if (view === undefined || view.revision < log.revision) continue;
      this.place = `the final state of member ${index}`;
      for (const [id, ticket] of this.tickets) this.compare(view.tickets.registry.get(id), ticket);
    }
  }

  private blame(rule: string, text: string): void {
    if (!this.cluster.failed) this.cluster.blame(rule, SWARM, `${text}, in ${this.place}`);
  }

  private apply(request: StateOperation, requester: string, result: Result): void {
    const ticket = ticketIn(result);
    if (request.op === 'set_policy') this.policy = request;
    if (request.op === 'revoke_client') this.revoked.add(request.id);
    if (request.op === 'admit_client' && 'client' in result)
      this.passkeys.set(result.client.id, { party: request.party, freshFrom: result.revision });
    if (request.op === 'ask' && ticket !== undefined && !this.tickets.has(ticket.id))
      this.tickets.set(ticket.id, { ...this.policy, requester, votes: [] });
  }

  private defectOf(vote: PasskeyVote): PasskeyEvent | undefined {
    if (!this.authenticators.isIntended(vote)) return 'altered';
    const hasFailed = this.used.get(vote.assertion.signature);
    if (hasFailed !== undefined) return hasFailed ? 'replayed_after_failure' : 'replayed';
    return this.revoked.has(vote.voter) ? 'revoked' : undefined;
  }

  private checkAssertion(vote: PasskeyVote, result: Result, { members }: EpochTable): void {
    const passkey = this.passkeys.get(vote.voter);
    const isAdmitted = passkey !== undefined && members.some(({ nodeId }) => nodeId === passkey.party);
    const isAccepted = ticketIn(result) !== undefined || isHidden(result);
    const defect = this.defectOf(vote);
    if (defect !== undefined) this.reached.add(defect);
    if (defect !== undefined || !isAdmitted) {
      if (isAccepted) this.blame('passkey-assertion', `an invalid assertion (${defect ?? 'not admitted'}) is accepted`);
    } else if (isAccepted) {
      this.used.set(vote.assertion.signature, isFailure(result));
      passkey.freshFrom = result.revision;
      this.checkVote(vote, result);
    } else if (vote.revision >= passkey.freshFrom)
      this.blame('passkey-progress', `a valid assertion fails with ${canonicalJson(result)}`);
  }

  private checkVote(
    { voter: key, ticket: id, approve, reason = '' }: Omit<SignedVote, 'revision'>,
    result: Result,
  ): void {
    const ticket = this.tickets.get(id);
    if (ticket === undefined) return;
    const voter = stateOf(ticket) === 'asked' ? this.voterOf(key, ticket) : undefined;
    if (voter !== undefined) {
      ticket.votes.push({ voter, ...(key !== voter && { key }), name: '', approve, reason, ...this.voteTime });
      this.reached.add(this.passkeys.has(key) ? 'passkey_counted' : 'key_file_counted');
      if (ticket.approvers?.flatMap(idsOf).includes(key) === false) this.reached.add('later_key_counted');
      if (stateOf(ticket) === 'granted') this.reached.add('granted');
    }
    if (voter !== undefined || !isHidden(result)) this.compare(ticketIn(result), ticket);
  }

  /** Returns the approver for which a key's vote must count, if there is one. */
  private voterOf(key: string, { approvers, requester, votes }: ModelTicket): string | undefined {
    const owner = this.policy.approvers?.find(({ id, keys = [id] }) => keys.includes(key));
    const own = [owner, approvers?.find(({ id }) => id === owner?.id)].flatMap(idsOf);
    const earlier = votes.find((vote) => own.includes(vote.voter) || own.includes(vote.key ?? ''));
    if (owner === undefined) this.reached.add('removed_key');
    else if (own.includes(requester)) this.reached.add('own_ticket');
    else if (earlier === undefined) return owner.id;
    else if (earlier.voter !== owner.id) this.reached.add('moved_key');
    else if ((earlier.key ?? earlier.voter) !== key) this.reached.add('second_key');
    return undefined;
  }

  private compare(ticket: Ticket | undefined, model: ModelTicket): void {
    const found = canonicalJson(ticket === undefined ? null : [ticket.state, ticket.votes]);
    const expected = canonicalJson([stateOf(model), model.votes]);
    if (found !== expected) this.blame('approver-vote', `a ticket is ${found}, but must be ${expected}`);
  }
}
