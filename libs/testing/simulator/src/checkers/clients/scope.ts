import { ZERO_DIGEST } from '@concordat/protocol';
import {
  isUnorderedRead,
  type Change,
  type Outcomes,
  type StateOperation,
  type StateView,
  type Ticket,
} from '@concordat/shared-state';
import { JOB } from '../../clients/names';
import type { ClientModel, Findings, Step } from './model';
import { keyStepsOf } from './quotas';
import { takesPart } from './shown-tickets';
import { checkTermsScope, watchesTerms } from './terms';

const RULE = 'client-scope';
/** How many revisions a restricted client's watch looks back. */
const WATCHED_REVISIONS = 20;
/** A watch of tickets with the prefix `~` has the changes of policies, budgets and halts. */
const WATCHES = [
  ['keys', ''],
  ['locks', ''],
  ['tickets', `${JOB}/`],
  ['tickets', '~'],
] as const;

/** Returns the keys and locks that a request reads or writes by name. */
function namesIn(request: StateOperation): { name: string; writes: boolean }[] {
  if (request.op === 'get_lock' || request.op === 'lock')
    return [{ name: request.name, writes: request.op === 'lock' }];
  const compared = request.op === 'txn' ? (request.if ?? []) : [];
  return [
    ...compared.map((each) => ({ name: 'key' in each ? each.key : each.lock, writes: false })),
    ...keyStepsOf(request).map(({ op, key }) => ({ name: key, writes: op !== 'get' })),
  ];
}

/** Checks that a restricted client gets everything in its scope, and nothing else (Spec §17.7). */
export class ScopeChecker {
  /** `view` is the state after the client's request. */
  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
    private readonly view: StateView,
    private readonly id: string,
  ) {}

  check(step: Step): void {
    const { actor, request, result, status } = step;
    this.checkNames(step);
    this.checkTickets(step);
    checkTermsScope(this.model, this.findings, step, this.view);
    if (request.op === 'list_clients') this.findings.expect(RULE, 'the result', status, 'NOT_PERMITTED');
    if (request.op === 'list') this.checkList({ ...step, request });
    if (!isUnorderedRead(request)) return;
    const [answer] = this.view.evaluate([{ nonce: ZERO_DIGEST, reads: [request], reader: actor.keyId }]);
    this.findings.expect(RULE, 'the unordered result', { ...answer?.results[0], revision: result.revision }, result);
    this.checkWatch(actor.keyId);
  }

  private mayRead(name: string): boolean {
    return ['read', 'write'].includes(this.model.rightOf(this.id, name));
  }

  private checkNames({ request, status, before, after }: Step): void {
    const { model, findings, id } = this;
    const mayWrite = (name: string): boolean => model.rightOf(id, name) === 'write';
    if (request.op === 'delete_prefix')
      findings.expect(
        RULE,
        "the others' deleted keys",
        [...before.keys.keys()].filter((key) => !after.keys.has(key) && !mayWrite(key)),
        [],
      );
    const names = namesIn(request);
    if (names.length === 0) return;
    // A conditional write that fails only reads the key.
    const denied = names.find(
      ({ name, writes }) => !(writes && status !== 'CONFLICT' ? mayWrite(name) : this.mayRead(name)),
    );
    findings.expect(
      RULE,
      `whether the request (${status}) is denied`,
      status === 'NOT_PERMITTED',
      denied !== undefined,
    );
    if (denied !== undefined) findings.reach(denied.writes ? 'write_denied' : 'read_denied');
    else if (request.op === 'get') findings.reach('read_permitted');
  }

  private checkList({ request, result, after }: Step<'list'>): void {
    const all = [...after.keys.keys()].filter((key) => key.startsWith(request.prefix));
    const visible = all.filter((key) => this.mayRead(key));
    const { entries = [] } = result as Partial<Outcomes['list']>;
    this.findings.expect(
      RULE,
      'the list',
      entries.map(({ key }) => key),
      visible,
    );
    if (visible.length > 0 && visible.length < all.length) this.findings.reach('list_filtered');
  }

  private checkTickets({ request, result, after }: Step): void {
    const { ticket, tickets = ticket ? [ticket] : [] } = result as {
      ticket?: Ticket | null;
      tickets?: readonly Ticket[];
    };
    const isAsked = ({ id }: Ticket): boolean =>
      request.op === 'list_tickets' || (request.op === 'get_ticket' && request.ticket === id);
    for (const each of after.tickets.values()) {
      const isShown = tickets.some(({ id, partial }) => id === each.id && partial === undefined);
      if (!isShown && !isAsked(each)) continue;
      this.findings.expect(RULE, `whether ticket ${each.id} is shown`, isShown, takesPart(this.model, this.id, each));
      this.findings.reach(isShown ? 'ticket_shown' : 'ticket_hidden');
    }
  }

  private watches(change: Change): boolean {
    if (change.kind === 'terms') return watchesTerms(this.model, this.findings, this.id, change);
    if (change.kind !== 'ticket') return this.mayRead(change.key);
    return takesPart(this.model, this.id, JSON.parse(change.value) as Ticket);
  }

  private checkWatch(reader: string): void {
    const { view, findings } = this;
    for (const [watched, prefix] of WATCHES) {
      const question = { of: watched, prefix, after: Math.max(0, view.revision - WATCHED_REVISIONS) };
      const all = view.changes(question)?.changes ?? [];
      const visible = all.filter((change) => this.watches(change));
      findings.expect(RULE, `the watch of ${watched}`, view.changes({ ...question, reader })?.changes ?? [], visible);
      if (visible.length > 0 && visible.length < all.length) findings.reach('watch_filtered');
    }
  }
}
