import { Reader, Writer } from '@concordat/protocol';
import { inside } from '@concordat/protocol/checks';
import { clientIdText, invalidField } from '../checks';
import { storageKeyOf } from '../layout';
import { fail, full, type Failure } from '../results';
import { TICKET_BOUNDS } from './bounds';
import type { HaltName, TicketOutcomes } from './requests';
import { NamedStore, type TicketParts } from './named-store';
import type { Halt, TicketState } from './types';

const nameOf = ({ scope, name = '' }: HaltName): string => `${scope}/${name}`;

function validateHaltName({ scope, name }: HaltName): Failure | undefined {
  if ((scope === 'all') !== (name === undefined))
    return fail('INVALID_FIELD', 'name_and_scope_differ', { field: 'name' });
  return scope === 'agent' ? invalidField(inside('.name', clientIdText(name))) : undefined;
}

/**
 * Stores the halts, which pause the tickets of one kind, of one agent, or all tickets (Spec §15.5). A halt can be set
 * even when the state is full.
 */
export class Halts {
  private readonly items: NamedStore<Halt>;

  constructor(private readonly parts: TicketParts) {
    this.items = new NamedStore(parts, 'halt');
  }

  get all(): Halt[] {
    return this.items.all;
  }

  /** Returns a HALTED failure if a halt blocks ticket requests and starts for this kind or for one of these agents. */
  refusal(kind: string, agents: readonly string[]): Failure | undefined {
    const names: HaltName[] = [
      { scope: 'all' },
      { scope: 'kind', name: kind },
      ...agents.map((name) => ({ scope: 'agent', name }) as const),
    ];
    const halt = names.map((name) => this.items.get(nameOf(name))).find((each) => each !== undefined);
    if (halt === undefined) return undefined;
    const { scope, name, revision, reason: note } = halt;
    return scope === 'all'
      ? fail('HALTED', 'all_halted', { revision, note })
      : fail('HALTED', 'scope_halted', { scope, name, revision, note });
  }

  get(name: HaltName): Halt | undefined {
    return this.items.get(nameOf(name));
  }

  has(name: HaltName): boolean {
    return this.get(name) !== undefined;
  }

  /** Sets a halt. Setting the same halt again changes nothing. */
  set(name: HaltName, reason: string, by: string): TicketOutcomes['halt'] | Failure {
    return this.checkSet(name) ?? { halt: this.put(name, reason, by) };
  }

  checkSet(name: HaltName): Failure | undefined {
    const isFull = name.scope !== 'all' && !this.has(name) && this.ofOperators >= TICKET_BOUNDS.halts;
    return validateHaltName(name) ?? (isFull ? full('halts', TICKET_BOUNDS.halts) : undefined);
  }

  resume(name: HaltName): TicketOutcomes['resume'] | Failure {
    const refusal = validateHaltName(name);
    if (refusal !== undefined || !this.has(name)) return refusal ?? { resumed: false };
    this.items.publish(nameOf(name), null);
    if (name.scope === 'kind') this.parts.store.remove(storageKeyOf('failures', name.name ?? ''));
    return { resumed: true };
  }

  /** Moves an agent's halt, if it has one, to another id. A halt that the other id already has stays as it is. */
  move(from: string, to: string): void {
    const halt = this.get({ scope: 'agent', name: from });
    if (halt === undefined) return;
    this.put({ scope: 'agent', name: to }, halt.reason, halt.by);
    this.items.publish(nameOf(halt), null);
  }

  /**
   * Records the outcome of a started ticket. Halts the ticket's kind after `haltAfter` consecutive failed or unsure
   * tickets.
   */
  count(kind: string, state: TicketState, haltAfter: number): void {
    const { store } = this.parts;
    const storageKey = storageKeyOf('failures', kind);
    if (state === 'done') store.remove(storageKey);
    if (haltAfter === 0 || (state !== 'failed' && state !== 'unsure')) return;
    const stored = store.tree.get(storageKey);
    const failures = (stored === undefined ? 0 : new Reader(stored).u64()) + 1;
    store.set(storageKey, new Writer(8).u64(failures).bytes());
    if (failures >= haltAfter)
      this.put({ scope: 'kind', name: kind }, `${failures} tickets in a row failed or are unsure`, '');
  }

  /**
   * The number of kind and agent halts that operators have set. Automatic halts are not counted, so that failing
   * executors cannot exhaust the limit and prevent an operator from halting them.
   */
  private get ofOperators(): number {
    return this.all.filter(({ scope, by }) => scope !== 'all' && by !== '').length;
  }

  private put({ scope, name = '' }: HaltName, reason: string, by: string): Halt {
    const known = this.items.get(nameOf({ scope, name }));
    if (known !== undefined) return known;
    const halt = { scope, name, reason, by, revision: this.parts.store.revision + 1 };
    this.items.publish(nameOf(halt), halt);
    return halt;
  }
}
