import type { Scope } from '../scopes/scope';
import type { Store } from '../store';
import { TICKET_BOUNDS } from './bounds';
import type { RejectionIndex } from './rejection-index';
import { hasRejection, rejectionsAmong, type EarlierRejections } from './rejections';
import type { TicketRegistry } from './ticket-registry';
import type { Ticket } from './types';

/** The components in which rejections are found. */
export interface RejectionParts {
  readonly store: Pick<Store, 'steps'>;
  readonly registry: Pick<TicketRegistry, 'runningOn' | 'waitingWith' | 'idWith' | 'open' | 'examine'>;
  readonly index: RejectionIndex;
}

/** Returns the ids of the open tickets that have a rejection, and the action or the key of `own`, oldest first. */
function openIds({ store, registry }: RejectionParts, { kind, key, resource, digest }: Ticket): number[] {
  const open = [...registry.waitingWith(digest), ...registry.runningOn(resource)];
  store.steps += Math.ceil(open.length / 4);
  const ofAction = open.filter((each) => each.kind === kind && each.resource === resource && each.digest === digest);
  const ofKey = registry.open.get(registry.idWith(kind, key) ?? 0) ?? [];
  return [ofAction, ofKey]
    .flat()
    .filter(hasRejection)
    .map(({ id }) => id)
    .sort((a, b) => a - b);
}

/**
 * Finds the rejections that a ticket shows to a reader (Spec §15.13). Each source has its own limit of work, and is read
 * from its oldest ticket, so that later tickets cannot hide a rejection.
 */
export function searchRejections(parts: RejectionParts, own: Ticket, scope: Scope): EarlierRejections {
  const { store, registry, index } = parts;
  const examined = new Set([own.id]);
  const readable: Ticket[] = [];
  let isComplete = true;
  for (const ids of [openIds(parts, own), index.idsWith('action', own), index.idsWith('key', own)]) {
    const lastStep = store.steps + TICKET_BOUNDS.scanSteps;
    for (const id of ids) {
      if (examined.has(id)) continue;
      if (store.steps >= lastStep) {
        isComplete = false;
        break;
      }
      examined.add(id);
      const ticket = registry.examine(id);
      if (scope.hasTicket(ticket)) readable.push(ticket);
    }
  }
  return rejectionsAmong(own, readable, isComplete);
}
