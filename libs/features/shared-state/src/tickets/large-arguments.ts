import { concatBytes, unlessError, utf8Text, type Hash } from '@concordat/protocol';
import type { Account } from '../clients/accounts';
import { isClientId } from '../clients/display-names';
import { accountOf, type Payer, type Quotas } from '../clients/quotas';
import { fail, isFailure, type Failure } from '../results';
import type { Store } from '../store';
import { argumentsDigest } from './arguments';
import { ARGUMENT_SHARES, TICKET_BOUNDS } from './bounds';
import { areCanonical } from './canonical-form';
import { StoredArguments } from './stored-arguments';
import { requesterName } from './ticket-registry';
import type { Ticket } from './types';
import { chargeOf, partHash, Uploads, type UploadName } from './uploads';

/** The bytes that count as one step of the work limits to hash a part, and to verify or search arguments. */
const BYTES_PER_STEP = { upload: 64, verify: 4, search: 8 } as const;

type UploadedAction = UploadName & Pick<Ticket, 'resource' | 'digest'>;

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** The rules and limits for arguments that do not fit into a ticket (Spec §15.9). */
export class LargeArguments {
  readonly stored: StoredArguments;
  readonly uploads: Uploads;
  /** The bytes of all uploaded parts, and of the large arguments of all open tickets. */
  private bytes = 0;
  private readonly bytesByRequester = new Map<string, number>();

  constructor(
    private readonly store: Store,
    private readonly hash: Hash,
    open: Iterable<Ticket>,
    private readonly quotas: Quotas,
  ) {
    this.stored = new StoredArguments(store);
    this.uploads = new Uploads(store, hash, (requester, bytes) => this.charge(requester, bytes));
    for (const ticket of open) this.charge(requesterName(ticket), ticket.arguments_bytes ?? 0);
  }

  /** Stores one part, unless it is already stored. */
  upload(payer: Payer, name: UploadName, data: Uint8Array, time: number): Failure | undefined {
    this.store.steps += Math.ceil(data.length / BYTES_PER_STEP.upload);
    const part = partHash(this.hash, data);
    if (this.uploads.get(name, part) !== undefined) return undefined;
    const refusal =
      this.lackOfRoom(payer, name.requester, chargeOf(data)) ??
      this.quotas.refusal(payer, { bytes: chargeOf(data), tickets: 0 });
    if (refusal === undefined) this.uploads.add(name, part, data, { time, account: payer.account });
    return refusal;
  }

  /** Returns the verified text of the parts with these hashes, and counts the work of one search in it. */
  read(action: UploadedAction, hashes: readonly string[]): string | Failure {
    const found = this.partsOf(action, hashes);
    if (isFailure(found)) return found;
    this.store.steps += Math.ceil(found.size / BYTES_PER_STEP.search);
    return this.verify(action, concatBytes(...found.parts));
  }

  /**
   * Joins and verifies the parts with these hashes, and stores them as the arguments of a new ticket. Returns the ticket
   * with their size. A failure leaves the parts in place, because another caller may have uploaded them.
   * `isVerified` means that `read` has accepted these parts for this ticket.
   */
  attach(
    payer: Payer,
    ticket: Ticket,
    hashes: readonly string[],
    { isVerified }: { isVerified: boolean },
  ): Ticket | Failure {
    const name = { ...ticket, requester: requesterName(ticket) };
    const found = this.partsOf(name, hashes);
    if (isFailure(found)) return found;
    const { parts, size } = found;
    // A part that occurs several times was uploaded once, so the arguments can need more room than their parts.
    const distinct = [...new Set(parts)];
    const noRoom =
      this.lackOfRoom(payer, name.requester, size - sum(distinct.map(chargeOf))) ??
      this.quotas.refusal(payer, { bytes: size - sum(distinct.map(({ length }) => length)), tickets: 0 });
    if (noRoom !== undefined) return noRoom;
    const bytes = concatBytes(...parts);
    const verified = isVerified ? undefined : this.verify(ticket, bytes);
    if (typeof verified === 'object') return verified;
    for (const part of new Set(hashes)) this.uploads.remove(name, part);
    this.stored.write(ticket.id, bytes);
    this.store.accounts.add(accountOf(payer), 'bytes', size);
    this.charge(name.requester, size);
    return { ...ticket, arguments_bytes: size };
  }

  /** Stops counting the arguments of a ticket that has just ended towards its requester's limit. */
  onEnded(ticket: Ticket, account: Account): void {
    if (ticket.arguments_bytes === undefined) return;
    this.charge(requesterName(ticket), -ticket.arguments_bytes);
    this.store.accounts.add(account, 'bytes', -ticket.arguments_bytes);
    this.stored.retain(ticket, ticket.arguments_bytes);
  }

  private partsOf(name: UploadName, hashes: readonly string[]): { parts: Uint8Array[]; size: number } | Failure {
    const uploaded = new Map(hashes.map((part) => [part, this.uploads.get(name, part)]));
    const missing = [...uploaded].flatMap(([part, data]) => (data === undefined ? [hashes.indexOf(part)] : []));
    if (missing.length > 0)
      return {
        ...fail('PARTS_MISSING', 'parts_missing'),
        missing,
      };
    const parts = hashes.flatMap((part) => uploaded.get(part) ?? []);
    const size = sum(parts.map(({ length }) => length));
    const { argumentBytes: least, largeArgumentBytes: most } = TICKET_BOUNDS;
    if (size <= least || size > most)
      return fail('INVALID_FIELD', 'wrong_upload_size', { field: 'arguments', bytes: size, min: least + 1, max: most });
    return { parts, size };
  }

  /** Returns the text of the arguments, if it is canonical and matches the digest. */
  private verify({ kind, resource, digest }: UploadedAction, bytes: Uint8Array): string | Failure {
    this.store.steps += Math.ceil(bytes.length / BYTES_PER_STEP.verify);
    const text = unlessError(RangeError, () => utf8Text(bytes));
    if (text === undefined || argumentsDigest(this.hash, { kind, resource, arguments: text, salt: '' }) !== digest)
      return fail('ARGUMENTS_DIFFER', 'upload_differs');
    if (areCanonical(text)) return text;
    return fail('INVALID_FIELD', 'arguments_not_canonical', { field: 'arguments' });
  }

  private lackOfRoom(payer: Payer, requester: string, growth: number): Failure | undefined {
    if (growth <= 0) return undefined;
    const limits = [
      ['requester_arguments', ARGUMENT_SHARES.openOfOne, this.bytesByRequester.get(requester) ?? 0],
      ['open_arguments', ARGUMENT_SHARES.open, this.bytes],
    ] as const;
    for (const [limit, share, used] of limits) {
      // A share replaces the limits that callers of other parties can use up.
      if ((limit === 'open_arguments' || !isClientId(requester)) && this.quotas.hasByteShare(payer)) continue;
      const max = Math.floor(this.store.limits.bytes * share);
      if (used + growth > max) return { ...fail('STATE_FULL', `${limit}_full`, { max }), limit, max };
    }
    return this.store.lackOfRoom(growth);
  }

  private charge(requester: string, bytes: number): void {
    const total = (this.bytesByRequester.get(requester) ?? 0) + bytes;
    this.bytes += bytes;
    if (total === 0) this.bytesByRequester.delete(requester);
    else this.bytesByRequester.set(requester, total);
  }
}
