import {
  equalBytes,
  LayoutError,
  operatorThresholdOf,
  refuse,
  toBase64Url,
  type Approval,
  type Committee,
  type EpochTable,
  type MemberIndex,
  type Reader,
  type Refusal,
  type Writer,
} from '@concordat/protocol';

/** Returns true if the signature over the bytes is valid for the public key. */
export type KeyVerifier = (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => boolean;

const notAbove = (nonce: number, highest: number): string => `nonce ${String(nonce)} is not above ${String(highest)}`;

/**
 * Extracts the highest used nonce from the message that rejects a lower nonce. Returns undefined for any other message.
 */
export function highestNonceIn(refused: string): number | undefined {
  const [, highest] = /nonce \d+ is not above (\d+)/.exec(refused) ?? [];
  return highest === undefined ? undefined : Number(highest);
}

/**
 * The party that authorized an operation, as an index into the list of nonces: 0 for a quorum of the members, or 1 + an
 * operator's index.
 */
export type Authority = number;
const MEMBERS: Authority = 0;

/**
 * Checks who authorized a membership change, and tracks the used nonces of each authority (Spec §7.3). An authority is
 * one operator, or a quorum of the members.
 *
 * Each authority has its own nonces, so an operation that two authorities approve could be executed twice. A client
 * could cause that by collecting more approvals than it needs. To prevent this, an operator's approval is valid only if
 * it is the request's only approval.
 */
export class Authorities {
  private readonly operators = new Map<string, Authority>();
  private readonly members = new Map<string, MemberIndex>();
  /**
   * The highest used nonce of each authority, or 0: first that of the members, then those of the operators in table
   * order.
   */
  private nonces: number[];

  constructor(
    private readonly committee: Committee,
    private readonly verify: KeyVerifier,
  ) {
    const { operators, members } = committee.table;
    operators.forEach((key, index) => this.operators.set(toBase64Url(key), index + 1));
    members.forEach((member, index) => this.members.set(toBase64Url(member.publicKey), index as MemberIndex));
    this.nonces = [0, ...operators.map(() => 0)];
  }

  /**
   * Verifies the approvals of `bytes`. Returns the authority that approved (one operator, or a quorum of the members),
   * or undefined if the approvals are insufficient.
   */
  of(approvals: readonly Approval[], bytes: Uint8Array): Authority | undefined {
    const consenting: MemberIndex[] = [];
    for (const { publicKey, signature } of approvals) {
      const key = toBase64Url(publicKey);
      const operator = this.operators.get(key);
      if (operator !== undefined)
        return approvals.length === 1 && this.verify(publicKey, bytes, signature) ? operator : undefined;
      const member = this.members.get(key);
      if (member !== undefined && this.verify(publicKey, bytes, signature)) consenting.push(member);
    }
    return this.committee.isQuorum(consenting) ? MEMBERS : undefined;
  }

  /**
   * Returns a refusal if the authority is an operator that may not act alone. `newest` includes the decided changes, so
   * that a removal or a higher threshold counts before its epoch starts.
   */
  loneOperatorRefusal(authority: Authority, newest: EpochTable): Refusal | undefined {
    const key = this.committee.table.operators[authority - 1];
    if (key === undefined) return undefined;
    if (!newest.operators.some((operator) => equalBytes(operator, key))) return refuse('the operator has been removed');
    const threshold = operatorThresholdOf(newest);
    if (threshold === 1) return undefined;
    return refuse(
      `${String(threshold)} operators must approve this change: each of them runs the matching \`concordat\` command`,
    );
  }

  /**
   * Consumes a nonce of an authority. Returns a refusal, and changes nothing, if the nonce is not above the highest
   * used one.
   */
  use(authority: Authority, nonce: number): Refusal | undefined {
    const highest = this.nonces[authority] ?? 0;
    if (nonce <= highest) {
      const whose = authority === MEMBERS ? "the members'" : `operator ${String(authority - 1)}'s`;
      return refuse(`${notAbove(nonce, highest)}, ${whose} last`);
    }
    this.nonces[authority] = nonce;
    return undefined;
  }

  /** The highest nonce that a quorum of the members has used. */
  get membersNonce(): number {
    return this.nonces[MEMBERS] ?? 0;
  }

  /**
   * Copies the nonces from the previous epoch, whose member table is `table`. The nonces of former operators are
   * dropped.
   */
  inherit(previous: Authorities, table: EpochTable): void {
    this.nonces[MEMBERS] = previous.nonces[MEMBERS] ?? 0;
    table.operators.forEach((key, index) => {
      const authority = this.operators.get(toBase64Url(key));
      if (authority !== undefined) this.nonces[authority] = previous.nonces[index + 1] ?? 0;
    });
  }

  /** Appends the encoding of all nonces. */
  write(writer: Writer): void {
    writer.u16(this.nonces.length);
    for (const nonce of this.nonces) writer.u64(nonce);
  }

  /** Restores the output of `write`. Throws a LayoutError on malformed input. */
  read(reader: Reader): void {
    const count = reader.u16();
    if (count !== this.nonces.length)
      throw new LayoutError(
        `the state stores nonces for ${String(count)} parties, but ${String(this.nonces.length)} are expected: one for each operator, and one for the members together`,
      );
    this.nonces = Array.from({ length: count }, () => reader.u64());
  }
}
