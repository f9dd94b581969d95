import { Reader, Writer } from '@concordat/protocol';
import { storageKeyOf } from '../layout';
import type { Caller } from '../namespaces';
import { fail, type Failure } from '../results';
import { admissionsAccount } from './accounts';
import type { ClientParts } from './client-parts';
import { fullName, withoutDeviceNumber } from './client-record';
import type { ClientOutcomes, InvitedAdmission, Invitee } from './types';

/** The revisions of a person's last invitation and last withdrawal, or 0. */
interface Revisions {
  readonly invitedAt: number;
  readonly withdrawnAt: number;
}

const ENTRY_BYTES = 16;

const nameOf = ({ party, person }: Invitee): string => fullName({ party, name: person });
const keyOf = (invitee: Invitee): Uint8Array => storageKeyOf('invitation', nameOf(invitee));

/** Records when a party has invited a person, and when it has withdrawn her invitations (Spec §18.1). */
export class Invitations {
  constructor(private readonly parts: ClientParts) {}

  invite(caller: Caller, invitee: Invitee): ClientOutcomes['invite_person'] | Failure {
    const invitedAt = this.parts.store.revision + 1;
    return this.write(caller, invitee, { ...this.read(invitee), invitedAt }) ?? { invited_at: invitedAt };
  }

  withdraw(caller: Caller, invitee: Invitee): ClientOutcomes['withdraw_invitations'] | Failure {
    const { invitedAt } = this.read(invitee);
    const withdrawnAt = this.parts.store.revision + 1;
    return this.write(caller, invitee, { invitedAt, withdrawnAt }) ?? { was_invited: invitedAt > 0 };
  }

  /** An invitation from before protocol 5 names no person, so it ends with those of each person that it may be for. */
  isWithdrawn({ party, name, person, invited_at: invitedAt }: InvitedAdmission): boolean {
    if (invitedAt === undefined) return false;
    const persons = person === undefined ? [name, withoutDeviceNumber(name)] : [person];
    return persons.some((each) => this.read({ party, person: each }).withdrawnAt > invitedAt);
  }

  private read(invitee: Invitee): Revisions {
    const reader = new Reader(this.parts.store.tree.get(keyOf(invitee)) ?? new Uint8Array(ENTRY_BYTES));
    return { invitedAt: reader.u64(), withdrawnAt: reader.u64() };
  }

  private write(caller: Caller, invitee: Invitee, { invitedAt, withdrawnAt }: Revisions): Failure | undefined {
    const { store } = this.parts;
    const { party } = invitee;
    if (caller.party !== party) return fail('NOT_PERMITTED', 'not_admitting_party', { party });
    const refusal = this.lackOfRoom(invitee);
    if (refusal !== undefined) return refusal;
    store.revision++;
    store.set(
      keyOf(invitee),
      new Writer(ENTRY_BYTES).u64(invitedAt).u64(withdrawnAt).bytes(),
      admissionsAccount(party),
    );
    return undefined;
  }

  /** A full state must not prevent the removal of a person, so only an unknown name needs room. */
  private lackOfRoom(invitee: Invitee): Failure | undefined {
    const { store, quotas, registry } = this.parts;
    if ((store.tree.get(keyOf(invitee)) ?? registry.byName(nameOf(invitee))) !== undefined) return undefined;
    const bytes = keyOf(invitee).length + ENTRY_BYTES;
    const payer = { account: admissionsAccount(invitee.party), isOperator: false };
    return store.lackOfRoom(bytes) ?? quotas.refusal(payer, { bytes });
  }
}
