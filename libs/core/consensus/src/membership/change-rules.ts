import type { Accused } from '@concordat/evidence';
import {
  blsKeyOf,
  equalBytes,
  fromBase64Url,
  isRefusal,
  joinProofBytes,
  violation,
  type BlsKey,
  type Digest,
  type Epoch,
  type EpochTable,
  type Hash,
  type NodeId,
  type OperatorsChange,
  type Violation,
  type Sequence,
  type TableChange,
  type TableStep,
} from '@concordat/protocol';
import type { KeyVerifier } from './authorities';
import { changedTable, type NewKeyChange } from './change';
import { KNOWN_KEYS_MAX, type KnownKeys } from './known-keys';

/** The dependencies of `Membership`. */
export interface MembershipOptions {
  readonly hash: Hash;
  readonly swarmId: Digest;
  /** The member table of the current epoch. */
  readonly table: EpochTable;
  readonly verify: KeyVerifier;
  /** Returns true if the BLS12-381 key is well-formed and its proof of possession is valid. */
  readonly possesses: (key: BlsKey) => boolean;
  /** Returns true if `proof` is valid evidence against `accused`. Must return the same result on every member. */
  readonly proves: (proof: Uint8Array, accused: Accused) => boolean;
}

/**
 * The maximum age, in sequences, of a new key's proof of possession. The limit ensures that the proof was made
 * recently.
 */
export const JOIN_PROOF_AGE_MAX = 100_000;

/** The effect of a valid change. */
export interface Changed {
  readonly table: EpochTable;
  /** The keys that no later change may add to the table: those of new members and of removed operators. */
  readonly keys: readonly Uint8Array[];
}

/** Validates one change of the member table, including its keys and evidence (Spec §7.4, §16.2). Modifies no state. */
export class ChangeRules {
  private readonly keys: Uint8Array[] = [];

  constructor(
    private readonly options: MembershipOptions,
    private readonly knownKeys: KnownKeys,
  ) {}

  validate(sequence: Sequence, pending: EpochTable, change: TableChange): Changed | Violation {
    let table = pending;
    for (const step of change.kind === 'together' ? change.changes : [change]) {
      const changed = this.validateStep(sequence, table, step);
      if (isRefusal(changed)) return changed;
      table = changed;
      if ('proof_of_possession' in step) this.keys.push(fromBase64Url(step.public_key));
      if (step.kind === 'operators') this.keys.push(...(step.remove ?? []).map(fromBase64Url));
    }
    return { table, keys: this.keys };
  }

  private validateStep(sequence: Sequence, table: EpochTable, operation: TableStep): EpochTable | Violation {
    const { proves } = this.options;
    const changed = changedTable(table, operation);
    if (isRefusal(changed)) return changed;
    if (operation.kind === 'operators') return this.operatorKeysRefusal(operation) ?? changed;
    const accused = changed.members.find(({ nodeId }) => nodeId === operation.node_id);
    if (operation.kind === 'isolate' && !(accused && proves(fromBase64Url(operation.proof), accused)))
      return violation('invalid_evidence', { node_id: operation.node_id });
    if (operation.kind === 'join' || operation.kind === 'rotate')
      return this.staleProofRefusal(sequence, operation) ?? this.newKeyRefusal(operation) ?? changed;
    return changed;
  }

  private isKnown(key: Uint8Array): boolean {
    return this.knownKeys.has(key) || this.keys.some((each) => equalBytes(each, key));
  }

  /** A removed operator key never returns, because its old approvals and nonces would be valid again. */
  private operatorKeysRefusal({ add = [], remove = [] }: OperatorsChange): Violation | undefined {
    const used = add.find(({ key }) => this.isKnown(fromBase64Url(key)));
    if (used !== undefined) return violation('operator_key_used', { name: used.name });
    if (this.knownKeys.hasRoomFor(this.keys.length + remove.length)) return undefined;
    return violation('too_many_keys', { max: KNOWN_KEYS_MAX });
  }

  private staleProofRefusal(sequence: Sequence, operation: NewKeyChange): Violation | undefined {
    const { table } = this.options;
    // Only a system request, which has a nonce, needs a recent proof. The approvals of a pending change take days to
    // collect, and expire by themselves.
    if (!('nonce' in operation)) return undefined;
    if (operation.epoch !== table.epoch)
      return violation('proof_of_other_epoch', { epoch: operation.epoch, current: table.epoch });
    if (operation.stable_sequence > sequence)
      return violation('proof_of_future_sequence', { sequence: operation.stable_sequence });
    if (operation.stable_sequence < sequence - JOIN_PROOF_AGE_MAX)
      return violation('proof_too_old', { max: JOIN_PROOF_AGE_MAX });
    return undefined;
  }

  private newKeyRefusal(operation: NewKeyChange): Violation | undefined {
    const { swarmId, verify, possesses } = this.options;
    const publicKey = fromBase64Url(operation.public_key);
    const bls = blsKeyOf(operation);
    if (this.isKnown(publicKey)) return violation('member_key_used');
    if (!this.knownKeys.hasRoomFor(this.keys.length + 1))
      return violation('too_many_member_keys', { max: KNOWN_KEYS_MAX });
    const proofBytes = joinProofBytes(swarmId, {
      epoch: operation.epoch as Epoch,
      stableSequence: operation.stable_sequence as Sequence,
      nodeId: operation.node_id as NodeId,
      publicKey,
      ...bls,
    });
    if (!verify(publicKey, proofBytes, fromBase64Url(operation.proof_of_possession)))
      return violation('invalid_possession');
    if (bls.bls !== undefined && !possesses(bls.bls)) return violation('invalid_bls_possession');
    return undefined;
  }
}
