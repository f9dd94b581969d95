import { Committee, type Epoch, type Member, type NodeId } from '@concordat/protocol';
import type { Basis } from '../callers';
import { signKeepAlive, verifyKeepAlive, type KeepAliveTerms, type VerifiedKeepAlive } from '../keep-alive/keep-alive';
import { LeaseVoter, type VoterInput } from '../keep-alive/lease-voter';
import type { StateOperation } from '../requests';
import { basisOf, Bench, keyOf, signatureOf } from './bench';

export const TTL_MS = 1000;
export const DEADLINE_MS = 10_000;
/** The member n3 is Byzantine, so tests act in its place. */
export const HONEST = ['n0', 'n1', 'n2'] as const;

/** Returns the members n0, n1, … with the given weights, in the epoch of `basis`. */
export function weightedCommittee(weights: readonly number[], { committee: { table }, hash }: Basis): Committee {
  const members = weights.map((weight, index) => ({
    ...(table.members[0] as Member),
    nodeId: `n${index}` as NodeId,
    publicKey: keyOf(`n${index}`),
    weight,
  }));
  return new Committee({ ...table, weightedVoting: true, members }, hash);
}

/** The unordered lease 1 of the client `alice`, and three honest members that have begun their vote generations. */
export class LeaseScene extends Bench {
  nowMs = 0;
  basis = basisOf();
  private readonly voters = new Map<string, LeaseVoter>();
  private runs = 0;
  private counter = 0;

  constructor() {
    super();
    this.ask('alice', { op: 'grant', ttl_ms: TTL_MS, unordered: true });
    for (const node of HONEST) this.restartMember(node);
    this.pass(0);
  }

  get isAlive(): boolean {
    return this.state.leases.has(1);
  }

  /** Replaces a member's process. The new one gets the elapsed times that the old one would have saved. */
  restartMember(node: string): void {
    const saved = this.voters.get(node)?.clock.elapsed(this.nowMs);
    this.voters.set(node, new LeaseVoter(node, String(++this.runs).padStart(16, '0'), saved));
  }

  /** Begins the next epoch, optionally with another key for n3, or with weighted voting. */
  nextEpoch(keyName = 'n3', weights?: readonly number[]): void {
    const { table } = weights === undefined ? this.basis.committee : weightedCommittee(weights, this.basis);
    const members = table.members.map((each) => (each.nodeId === 'n3' ? { ...each, publicKey: keyOf(keyName) } : each));
    const committee = new Committee({ ...table, members, epoch: (table.epoch + 1) as Epoch }, this.basis.hash);
    this.basis = { ...this.basis, committee };
    this.state.beginEpoch(this.basis);
  }

  sign(terms: Partial<KeepAliveTerms> = {}, name = 'alice'): VerifiedKeepAlive {
    const signer = { publicKey: keyOf(name), sign: (bytes: Uint8Array) => signatureOf(name, bytes) };
    const usual = { leases: [1], counter: ++this.counter, expires_at: this.nowMs + DEADLINE_MS };
    return verifyKeepAlive(this.basis, signKeepAlive(this.basis, signer, { ...usual, ...terms })) as VerifiedKeepAlive;
  }

  accepts(node: string, keepAlive: VerifiedKeepAlive = this.sign()): boolean {
    return this.voters.get(node)?.accept(this.input, keepAlive, this.nowMs) === true;
  }

  /** Returns the requests that a member sends now, without executing them. */
  look(node: string): StateOperation[] {
    return this.voters.get(node)?.look(this.input) ?? [];
  }

  /** Advances the time, and executes the requests of the given members. */
  pass(ms: number, nodes: readonly string[] = HONEST): void {
    this.nowMs += ms;
    for (const node of nodes) this.batch(node, this.look(node));
  }

  /** Executes an expiry vote of the Byzantine member. */
  lie(): void {
    const renewals = this.state.leases.get(1)?.renewals ?? 0;
    this.ask('n3', { op: 'expire', leases: [[1, renewals]], epoch: this.basis.committee.epoch });
  }

  private get input(): VoterInput {
    return { view: this.state, committee: this.basis.committee, nowMs: this.nowMs };
  }
}
