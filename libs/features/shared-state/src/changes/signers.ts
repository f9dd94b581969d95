import {
  clientId,
  namedOperators,
  operatorThresholdOf,
  toBase64Url,
  type Committee,
  type EpochTable,
  type Hash,
} from '@concordat/protocol';
import type { ChangeSigner } from './types';

/**
 * The keys that can approve changes, and the rule for when their approvals suffice (Spec §16.4). `table` includes the
 * decided changes, so a removed key stops counting at once, and not only when the next epoch starts.
 */
export class Signers {
  readonly threshold: number;
  /** The client ids of the operators. */
  readonly operatorIds: ReadonlySet<string>;
  /** The node ids of the members, by the client ids of their keys. */
  readonly memberNames = new Map<string, string>();
  private readonly byKey = new Map<string, ChangeSigner>();

  constructor(
    hash: Hash,
    private readonly committee: Committee,
    readonly table: EpochTable,
  ) {
    this.threshold = operatorThresholdOf(table);
    this.operatorIds = new Set(table.operators.map((key) => clientId(hash, key)));
    for (const operator of namedOperators(table)) this.byKey.set(operator.key, { ...operator, role: 'operator' });
    for (const { nodeId, publicKey } of table.members)
      if (committee.indexOf(nodeId) !== undefined) this.memberNames.set(clientId(hash, publicKey), nodeId);
    const remaining = new Set(
      table.members.filter(({ isolated }) => !isolated).map(({ publicKey }) => toBase64Url(publicKey)),
    );
    for (const { nodeId, publicKey } of committee.table.members) {
      const key = toBase64Url(publicKey);
      if (remaining.has(key) && !this.byKey.has(key)) this.byKey.set(key, { name: nodeId, key, role: 'member' });
    }
  }

  /** The operators, and then the members, in table order. */
  get all(): ChangeSigner[] {
    return [...this.byKey.values()];
  }

  get(key: string): ChangeSigner | undefined {
    return this.byKey.get(key);
  }

  /** Returns the role whose approvals suffice, if there is one. Operators and members are never counted together. */
  sufficientRole(approvers: readonly ChangeSigner[]): ChangeSigner['role'] | undefined {
    const operators = approvers.filter(({ role }) => role === 'operator');
    if (operators.length >= this.threshold) return 'operator';
    const members = approvers.filter(({ role }) => role === 'member');
    return this.committee.isQuorum(members.flatMap(({ name }) => this.committee.indexOf(name) ?? []))
      ? 'member'
      : undefined;
  }
}
