import type { AppRegistry } from '../applications/app-registry';
import { appPrefix, type AppClients, type AppDetails } from '../applications/types';
import type { Namespaces } from '../namespaces';
import type { Change } from '../results';
import type { Store } from '../store';
import { approverWithKey } from '../tickets/approver-keys';
import type { Policies } from '../tickets/policies';
import type { Halt, HaltScope, Policy, Ticket } from '../tickets/types';
import { rangeOf, within, type KeyRange } from './key-ranges';
import type { Scope } from './scope';

/** The components that define the scope of a client. */
export interface ScopeParts {
  readonly store: Pick<Store, 'steps'>;
  readonly namespaces: Pick<Namespaces, 'isReader' | 'rangesOf'>;
  readonly policies: Pick<Policies, 'of' | 'get' | 'recordedIn' | 'all'>;
  readonly apps: Pick<AppRegistry, 'ownerOf' | 'all'>;
}

/** Clients read these keys to learn the current revision. */
const PROBE_KEYS: readonly string[] = ['~', '~epoch'];
/** The work of searching a range in the tree or the lists of a policy, and of decoding an old policy, in tree steps. */
const STEPS = { range: 8, policy: 4, oldPolicy: 256 } as const;

/** The scope of a client with the role `restricted` (Spec §17.7). */
export class RestrictedScope implements Scope {
  private readonly ownPrefix: string;
  /** Whether the client may approve or execute tickets, by their kind and policy version. */
  private readonly duties = new Map<string, boolean>();
  private budgets: ReadonlySet<string | null> | undefined;

  constructor(
    readonly client: string,
    private readonly parts: ScopeParts,
    private readonly isPasskey: boolean,
  ) {
    this.ownPrefix = `~${client}/`;
  }

  hasName(name: string): boolean {
    const app = this.parts.apps.ownerOf(name);
    if (app !== undefined) return this.isAmong(app.readers);
    if (name.startsWith('~')) return name.startsWith(this.ownPrefix) || PROBE_KEYS.includes(name);
    return this.parts.namespaces.isReader(this.client, name);
  }

  ranges(prefix: string): readonly KeyRange[] {
    const { store, namespaces, apps } = this.parts;
    const readable = [...namespaces.rangesOf(this.client), rangeOf(this.ownPrefix)];
    for (const app of apps.all) if (this.isAmong(app.readers)) readable.push(rangeOf(appPrefix(app.name)));
    store.steps += STEPS.range * readable.length;
    return within(rangeOf(prefix), readable);
  }

  hasTicket(ticket: Ticket): boolean {
    const { client } = this;
    if (ticket.requester === client || ticket.executor === client) return true;
    if (ticket.votes.some(({ voter, key = voter }) => key === client)) return true;
    const terms = `${ticket.kind} ${ticket.policy} ${ticket.policy_version}`;
    return this.duties.getOrInsertComputed(terms, () => this.mayActOn(ticket));
  }

  hasRecord(kind: string, account: string): boolean {
    const policy = this.parts.policies.of(kind);
    return account === this.client || (policy !== undefined && approverWithKey(policy, this.client) !== undefined);
  }

  hasPolicy(policy: Policy): boolean {
    if (this.currentFor(policy).some((current) => this.actsUnder(policy, current))) return true;
    // A passkey cannot request tickets, and anybody who obtains an invitation can create one.
    return !this.isPasskey && (policy.requesters === 'anybody' || policy.requesters.includes(this.client));
  }

  hasBudget(name: string): boolean {
    this.budgets ??= new Set(this.parts.policies.all.flatMap((each) => (this.hasPolicy(each) ? [each.budget] : [])));
    return this.budgets.has(name);
  }

  hasHalt({ scope, name }: Pick<Halt, 'scope' | 'name'>): boolean {
    if (scope !== 'kind') return scope === 'all' || name === this.client;
    const policy = this.parts.policies.of(name);
    return policy !== undefined && this.hasPolicy(policy);
  }

  hasApp({ callers, readers }: Pick<AppDetails, 'callers' | 'readers'>): boolean {
    return this.isAmong(callers) || this.isAmong(readers);
  }

  hasChange(change: Change): boolean {
    if (change.kind === 'ticket') return this.hasTicket(JSON.parse(change.value) as Ticket);
    // The history may still have the data of an earlier application with this name, which had other readers.
    if (change.revision < (this.parts.apps.ownerOf(change.key)?.created ?? 0)) return false;
    if (change.kind !== 'terms') return this.hasName(change.key);
    const [space, first = '', second = ''] = change.key.split('/');
    if (space === '~policy') return this.hasPolicy(JSON.parse(change.value) as Policy);
    if (space === '~budget') return this.hasBudget(first);
    return space === '~halt' && this.hasHalt({ scope: first as HaltScope, name: second });
  }

  private isAmong(clients: AppClients): boolean {
    this.parts.store.steps += STEPS.policy;
    return clients === 'anybody' ? !this.isPasskey : clients.includes(this.client);
  }

  /** As for a vote or a start, both the ticket's policy version and the current policy must list the client. */
  private mayActOn(ticket: Ticket): boolean {
    const { store, policies } = this.parts;
    const current = policies.of(ticket.kind);
    if (current === undefined || !this.actsUnder(current)) return false;
    if (current.name === ticket.policy && current.version === ticket.policy_version) return true;
    store.steps += STEPS.oldPolicy;
    return this.actsUnder(policies.recordedIn(ticket), current);
  }

  /** Returns the newest version of a policy, and the policies to which its kinds have moved. */
  private currentFor(policy: Policy): readonly Policy[] {
    const { policies } = this.parts;
    const newest = policies.get(policy.name) ?? policy;
    if (newest.version === policy.version) return [newest];
    return [...new Set([newest, ...policy.kinds.flatMap((kind) => policies.of(kind) ?? [])])];
  }

  /** An older version also lists a key that the `current` policy has added to one of its approvers. */
  private actsUnder(policy: Policy, current = policy): boolean {
    this.parts.store.steps += STEPS.policy;
    if (policy.executors.includes(this.client) || approverWithKey(policy, this.client) !== undefined) return true;
    const approver = current === policy ? undefined : approverWithKey(current, this.client);
    return approver !== undefined && policy.approvers.some(({ id }) => id === approver.id);
  }
}
