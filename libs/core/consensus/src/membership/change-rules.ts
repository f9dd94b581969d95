import type { Accused } from '@concordat/evidence';
import {
  blsKeyOf,
  equalBytes,
  fromBase64Url,
  isRefusal,
  joinProofBytes,
  refuse,
  type BlsKey,
  type Digest,
  type Epoch,
  type EpochTable,
  type Hash,
  type NodeId,
  type OperatorsChange,
  type Refusal,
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

  validate(sequence: Sequence, pending: EpochTable, change: TableChange): Changed | Refusal {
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

  private validateStep(sequence: Sequence, table: EpochTable, operation: TableStep): EpochTable | Refusal {
    const { proves } = this.options;
    const changed = changedTable(table, operation);
    if (isRefusal(changed)) return changed;
    if (operation.kind === 'operators') return this.operatorKeysRefusal(operation) ?? changed;
    const accused = changed.members.find(({ nodeId }) => nodeId === operation.node_id);
    if (operation.kind === 'isolate' && !(accused && proves(fromBase64Url(operation.proof), accused)))
      return refuse(`the proof is not valid evidence against ${operation.node_id}`);
    if (operation.kind === 'join' || operation.kind === 'rotate')
      return this.staleProofRefusal(sequence, operation) ?? this.newKeyRefusal(operation) ?? changed;
    return changed;
  }

  private isKnown(key: Uint8Array): boolean {
    return this.knownKeys.has(key) || this.keys.some((each) => equalBytes(each, key));
  }

  /** A removed operator key never returns, because its old approvals and nonces would be valid again. */
  private operatorKeysRefusal({ add = [], remove = [] }: OperatorsChange): Refusal | undefined {
    const used = add.find(({ key }) => this.isKnown(fromBase64Url(key)));
    if (used !== undefined)
      return refuse(`the key for ${used.name} has been used by a member or an operator before: generate a new key`);
    if (this.knownKeys.hasRoomFor(this.keys.length + remove.length)) return undefined;
    return refuse(`this swarm has reached its lifetime limit of ${String(KNOWN_KEYS_MAX)} keys`);
  }

  private staleProofRefusal(sequence: Sequence, operation: NewKeyChange): Refusal | undefined {
    const { table } = this.options;
    // Only a system request, which has a nonce, needs a recent proof. The approvals of a pending change take days to
    // collect, and expire by themselves.
    if (!('nonce' in operation)) return undefined;
    if (operation.epoch !== table.epoch)
      return refuse(
        `the key's proof is for epoch ${String(operation.epoch)}, but the current epoch is ${String(table.epoch)}`,
      );
    if (operation.stable_sequence > sequence)
      return refuse(
        `the key's proof refers to sequence ${String(operation.stable_sequence)}, which the swarm has not reached`,
      );
    if (operation.stable_sequence < sequence - JOIN_PROOF_AGE_MAX)
      return refuse(`the key's proof is more than ${String(JOIN_PROOF_AGE_MAX)} sequences old`);
    return undefined;
  }

  private newKeyRefusal(operation: NewKeyChange): Refusal | undefined {
    const { swarmId, verify, possesses } = this.options;
    const publicKey = fromBase64Url(operation.public_key);
    const bls = blsKeyOf(operation);
    if (this.isKnown(publicKey))
      return refuse('the key has been used by a member of this swarm before: generate a new key');
    if (!this.knownKeys.hasRoomFor(this.keys.length + 1))
      return refuse(`this swarm has reached its lifetime limit of ${String(KNOWN_KEYS_MAX)} member keys`);
    const proofBytes = joinProofBytes(swarmId, {
      epoch: operation.epoch as Epoch,
      stableSequence: operation.stable_sequence as Sequence,
      nodeId: operation.node_id as NodeId,
      publicKey,
      ...bls,
    });
    if (!verify(publicKey, proofBytes, fromBase64Url(operation.proof_of_possession)))
      return refuse('the proof of possession is invalid');
    if (bls.bls !== undefined && !possesses(bls.bls))
      return refuse('the BLS key or its proof of possession is invalid');
    return undefined;
  }
}
