import type { ClientsView } from '../clients/types';
import { WITHOUT_KEY } from '../callers';
import type { Caller } from '../namespaces';
import { RestrictedScope, type ScopeParts } from './restricted-scope';
import { UNRESTRICTED, type Scope } from './scope';

/** Finds the scope of a caller, or of the reader that a question names (Spec §17.7). */
export class Scopes {
  /** No namespace, policy or application has changed after this revision. It is not part of the agreed state. */
  lastRuleChange = 0;

  constructor(private readonly parts: ScopeParts & { readonly clients: Pick<ClientsView, 'get'> }) {}

  of({ id, isRestricted }: Caller): Scope {
    if (isRestricted !== true) return UNRESTRICTED;
    return new RestrictedScope(id, this.parts, this.parts.clients.get(id)?.passkey !== undefined);
  }

  /** Returns the caller for which a question is answered. */
  callerOf(reader: string | undefined): Caller {
    const client = reader === undefined ? undefined : this.parts.clients.get(reader);
    const caller = reader === undefined ? WITHOUT_KEY : { id: client?.id ?? reader, isOperator: false };
    return client?.role === 'restricted' ? { ...caller, isRestricted: true } : caller;
  }

  /** Returns a revision after which neither the reader's role nor the rules of its scope have changed. */
  unchangedSince(reader: string | undefined): number {
    const client = reader === undefined ? undefined : this.parts.clients.get(reader);
    return Math.max(client?.revision ?? 0, client?.role === 'restricted' ? this.lastRuleChange : 0);
  }
}
