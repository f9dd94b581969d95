import {
  blsKeyOf,
  BROKER_PAYLOAD_BYTES,
  checkEpochTable,
  EpochTableError,
  equalBytes,
  faultsTolerated,
  fromBase64Url,
  isRefusal,
  protocolOf,
  violation,
  REPUTATION_ONE,
  wireLimits,
  type EpochTable,
  type Member,
  type NodeId,
  type Operation,
  type Violation,
  type TableStep,
} from '@concordat/protocol';
import { withGuard, withOperators } from './operator-changes';
import { millionths, reputationAfter, weightsByReputation } from './weights';

type Join = Extract<TableStep, { kind: 'join' }>;
type Rotate = Extract<TableStep, { kind: 'rotate' }>;
/** A change that brings a new member key into the table. */
export type NewKeyChange = Join | Rotate;

/**
 * Applies an operation to a member table. Returns the new table, or the reason why the rules forbid the change (Spec
 * §7.4). The caller verifies the approvals, new keys and evidence.
 */
export function changedTable(table: EpochTable, operation: TableStep | Operation): EpochTable | Violation {
  const changed = applied(table, operation);
  if (isRefusal(changed)) return changed;
  try {
    checkEpochTable(changed);
  } catch (error) {
    if (error instanceof EpochTableError) return error.violation;
    throw error;
  }
  if (operation.kind === 'join') {
    const { messageBytesMax } = wireLimits(changed);
    if (messageBytesMax > BROKER_PAYLOAD_BYTES)
      return violation('messages_too_large', { bytes: messageBytesMax, max: BROKER_PAYLOAD_BYTES });
  }
  return changed;
}

function applied(table: EpochTable, operation: TableStep): EpochTable | Violation {
  if (operation.kind === 'operators') return withOperators(table, operation);
  if (operation.kind === 'appoint' || operation.kind === 'dismiss') return withGuard(table, operation);
  const member = table.members.find(({ nodeId }) => nodeId === operation.node_id);
  if (operation.kind === 'join') {
    if (member !== undefined) return violation('already_member', { node_id: operation.node_id });
    const taken = keyRefusal(table, operation);
    return taken ?? withMembers(table, [...table.members, joined(table, operation)], operation.f);
  }
  if (member === undefined) return violation('not_member', { node_id: operation.node_id });
  const replaced = (change: Partial<Member>): EpochTable => ({
    ...table,
    members: table.members.map((other) => (other === member ? { ...member, ...change } : other)),
  });
  switch (operation.kind) {
    case 'leave':
      return withMembers(
        table,
        table.members.filter((other) => other !== member),
        operation.f,
      );
    case 'rotate':
      return (
        keyRefusal(table, operation) ??
        (keepsBlsKey(member, operation)
          ? violation('bls_key_unchanged')
          : replaced({ publicKey: fromBase64Url(operation.public_key), ...blsKeyOf(operation) }))
      );
    case 'reputation': {
      const score = millionths(operation.behavior_score);
      return weighted(replaced({ reputation: reputationAfter(member.reputation, score) }));
    }
    case 'isolate':
      return member.isolated ? violation('already_isolated', { node_id: member.nodeId }) : replaced({ isolated: true });
    case 'release':
      return member.isolated ? replaced({ isolated: false }) : violation('not_isolated', { node_id: member.nodeId });
    case 'upgrade':
      return operation.protocol > member.protocol
        ? replaced({ protocol: operation.protocol })
        : violation('already_upgraded', { node_id: member.nodeId, protocol: member.protocol });
  }
}

const joined = (table: EpochTable, operation: Join): Member => ({
  nodeId: operation.node_id as NodeId,
  publicKey: fromBase64Url(operation.public_key),
  weight: 1,
  reputation: operation.initial_reputation === undefined ? REPUTATION_ONE : millionths(operation.initial_reputation),
  isolated: false,
  capabilities: operation.capabilities ?? [],
  // A new member gets the swarm's current protocol, so that a join can never downgrade the swarm.
  protocol: protocolOf(table),
  ...blsKeyOf(operation),
});

/** Returns a refusal if the new key already belongs to an operator or a member. */
function keyRefusal(table: EpochTable, operation: NewKeyChange): Violation | undefined {
  const key = fromBase64Url(operation.public_key);
  if (table.operators.some((operator) => equalBytes(operator, key))) return violation('key_of_operator');
  const owner = table.members.find(({ publicKey }) => equalBytes(publicKey, key));
  return owner === undefined ? undefined : violation('key_of_member', { node_id: owner.nodeId });
}

/**
 * Returns true if a key rotation replaces the member's signing key but not its BLS key. Such a rotation is invalid,
 * because the BLS key is derived from the signing key. The member could no longer use the old BLS key, but a thief of
 * the old signing key could.
 */
function keepsBlsKey({ bls }: Member, operation: Rotate): boolean {
  const next = blsKeyOf(operation).bls;
  return bls !== undefined && (next === undefined || equalBytes(next.publicKey, bls.publicKey));
}

function withMembers(
  table: EpochTable,
  members: readonly Member[],
  wanted: number | undefined,
): EpochTable | Violation {
  if (members.length === 0) return violation('last_member');
  const f = faultsAfter(table, members.length, wanted);
  return isRefusal(f) ? f : weighted({ ...table, members, f: f.f });
}

/**
 * Returns f for a member table that changes to n members (Spec §7.4).
 *
 * - If `wanted` is given, it is the new f.
 * - Otherwise, if f was the maximum for the old size, f becomes the maximum for n.
 * - Otherwise f stays the same.
 *
 * Returns a refusal if n members cannot tolerate the new f, or if f would decrease although `wanted` is not given.
 */
export function faultsAfter(
  table: EpochTable,
  n: number,
  wanted: number | undefined,
): { readonly f: number } | Violation {
  const most = faultsTolerated(n);
  const follows = table.f === faultsTolerated(table.members.length);
  const f = wanted ?? (follows ? most : table.f);
  if (f > most) return violation('too_few_members', { n, f });
  if (wanted === undefined && f < table.f) return violation('f_required', { n, f: table.f, max: most });
  return { f };
}

/**
 * Recomputes the weights from the reputations if voting is weighted. Needed whenever members, reputations or f change.
 */
function weighted(table: EpochTable): EpochTable {
  if (!table.weightedVoting) return table;
  const weights = weightsByReputation(
    table.members.map(({ reputation }) => reputation),
    table.f,
  );
  return { ...table, members: table.members.map((member, index) => ({ ...member, weight: weights[index] ?? 1 })) };
}
