import { canonicalJson, type Hash } from '@concordat/protocol';
import {
  argumentsDigest,
  splitArguments,
  type StateOperation,
  type Ticket,
  type TicketOperation,
  type UnorderedRead,
} from '@concordat/shared-state';
import type { Random } from '../../random';
import { APPROVED_JOB, PLAIN_JOB } from '../names';

type Ask = Extract<TicketOperation, { op: 'ask' }>;

/** There are few keys and actions, so that most requests repeat an earlier one. */
const INVOICES = 4;
/** Some of these extend others by a field or a parameter, or differ only in a value that a search can ignore. */
const ARGUMENTS = [
  { to: 'ann' },
  { to: 'ann', memo: { text: 'rent' } },
  { to: 'ann', memo: { text: 'rent', cwd: '/a' } },
  { to: 'ann', memo: { text: 'rent', cwd: '/b' } },
  { to: 'bob', memo: {} },
  [{ to: 'ann' }, 5],
  {},
].map((value) => canonicalJson(value));
/** Two comparisons with these arguments use up the work of one page of a search. */
export const LARGE_ARGUMENTS = canonicalJson({ to: 'ann', attachment: 'x'.repeat(170_000) });
const IGNORED = [['/memo/cwd'], ['/memo', '/0/memo'], ['/to']];

/** Draws requests for a few invoices, which callers repeat, look up and search for. */
export class Invoices {
  constructor(
    private readonly random: Random,
    private readonly hash: Hash,
  ) {}

  /** Draws a request, usually with the action that belongs to its key. `own` names a key that only one caller uses. */
  ask(own?: string): Ask & { readonly resource: string; readonly arguments: string } {
    const { random } = this;
    const number = random.below(INVOICES);
    const hasOtherAction = own === undefined ? random.chance(0.2) : random.chance(0.5);
    return {
      op: 'ask',
      kind: random.pick([PLAIN_JOB, PLAIN_JOB, APPROVED_JOB]),
      key: own ?? `invoice-${number}`,
      resource: random.chance(0.95) ? 'desk' : 'other-desk',
      arguments: hasOtherAction ? random.pick(ARGUMENTS) : (ARGUMENTS[own === undefined ? number : 0] ?? '{}'),
      ...(random.chance(0.5) && { purpose: `pay [caller #${String(random.u32()).padStart(16, '0')}]` }),
      ...(random.chance(0.1) && { cost_max: 1 }),
    };
  }

  /** Draws a request that names an earlier ticket, to replace it or to start it again. */
  retry({ id, kind, key, resource, digest, arguments: text }: Ticket): StateOperation {
    const { random } = this;
    if (random.chance(0.5)) return { op: 'ask', kind, key, resource, arguments: text ?? '{}', again: id };
    return { op: 'start', ticket: id, kind, resource: random.chance(0.8) ? resource : '', digest, store: 'other' };
  }

  /** Returns the uploads and the request of the only ticket with large arguments. */
  askLarge(): StateOperation[] {
    const request = { op: 'ask', kind: PLAIN_JOB, key: 'large', resource: 'desk' } as const;
    const { uploads, ask } = splitArguments(this.hash, request, LARGE_ARGUMENTS);
    return [...uploads, ask];
  }

  /** Requests a ticket's action under enough new keys to fill the result of a search, and then searches for it. */
  crowd({ kind, resource, digest, arguments: text }: Ticket): StateOperation[] {
    const ask = { op: 'ask', kind, resource, arguments: text ?? '{}' } as const;
    const asks = Array.from({ length: 3 }, () => ({ ...ask, key: `copy-${this.random.u32()}` }));
    return [...asks, { op: 'equal_tickets', kind, resource, digest }];
  }

  /** Draws a lookup by key or a search by action. `earlier` are tickets whose arguments it may compare. */
  read(earlier: readonly Ticket[]): UnorderedRead {
    const { random } = this;
    const { kind, key, resource, arguments: text } = this.ask();
    const digest = argumentsDigest(this.hash, { kind, resource, arguments: text, salt: '' });
    if (random.chance(0.35)) return { op: 'find_ticket', kind, key, ...(random.chance(0.7) && { resource, digest }) };
    const own = earlier.length > 0 && random.chance(0.3) ? random.pick(earlier) : undefined;
    return {
      op: 'equal_tickets',
      ...(own === undefined
        ? { kind, resource, digest, ...(random.chance(0.85) && { arguments: text }) }
        : { kind: own.kind, resource: own.resource, digest: own.digest, ticket: own.id }),
      ...(random.chance(0.3) && { ignore: random.pick(IGNORED) }),
      ...(random.chance(0.3) && { by_position: true }),
      ...(earlier.length > 0 && random.chance(0.1) && { before: random.pick(earlier).id }),
    };
  }
}
