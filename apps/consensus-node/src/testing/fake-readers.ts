import { RefusedRequest } from '@concordat/client';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { type NodeId, toBase64Url } from '@concordat/protocol';
import { acknowledgementBytes, type KeepAlive, keepAliveDigest, type ReadQuestion } from '@concordat/shared-state';
import { type MemberPort } from '../member/member-port';
import { KeepAlives } from '../state/keep-alives';
import { ReadSigner, type ReadSignerPorts } from '../state/read-signer';
import { isSandboxFailure } from '../state/sandbox-failure';
import { UnorderedReads } from '../state/unordered-reads';
import { type FakeSharing } from './fake-sharing';

/** The real unordered reads and keep-alives for a fake member, with simulated peers that have the same state. */
export class FakeReaders {
  readonly reads: UnorderedReads;
  readonly keepAlives: KeepAlives;
  /** The number of keep-alives in each request to a peer. */
  readonly roundSizes: number[] = [];
  /** The requests that the member has sent to its peers. */
  readonly asked: { readonly node: NodeId; readonly questions: readonly ReadQuestion[] }[] = [];
  readonly counted = { ok: 0, no_quorum: 0 };
  /** The peers that refuse requests because they are overloaded. */
  overloaded: readonly string[] = [];
  /** The progress of the member's own replica. The peers can always answer immediately. */
  barrier: number | undefined = 0;
  executed = 0;
  isRunning = true;
  filledSequences = 0;

  /** `keys` contains the keys of all members, in the order of the member table. */
  constructor(
    private readonly owner: Pick<MemberPort, 'nodeId' | 'swarmId' | 'committee' | 'self' | 'load'>,
    private readonly sharing: Pick<FakeSharing, 'state' | 'faults' | 'member'>,
    private readonly keys: readonly { readonly privateKey: Uint8Array }[],
  ) {
    const replica = { readBarrier: () => this.barrier, executed: () => this.executed };
    this.reads = new UnorderedReads({
      ...this.portsOf(owner.nodeId),
      replica: () => replica,
      isRunning: () => this.isRunning,
      self: () => owner.self,
      ask: (...request) => this.answer(...request),
      counts: { inc: (result, reads?: number) => void (this.counted[result] += reads ?? 1) },
    });
    this.keepAlives = new KeepAlives({
      ...this.portsOf(owner.nodeId),
      self: () => owner.self,
      barrier: this.reads.signer,
      accept: (keepAlive) => sharing.member.acceptKeepAlive(keepAlive, performance.timeOrigin + performance.now()),
      ask: (node, _, keepAlives) => this.acknowledge(node, keepAlives),
      counts: { inc: (result) => void (this.counted[result] += 1) },
    });
  }

  private acknowledge(node: NodeId, keepAlives: readonly KeepAlive[]): Promise<unknown> {
    this.roundSizes.push(keepAlives.length);
    const fault = this.sharing.faults[node];
    if (fault === 'silent') return new Promise(() => undefined);
    if (fault === 'refuses') return Promise.reject(new Error('refused'));
    const digests = keepAlives.map((each) => keepAliveDigest(nativeHash, each));
    const bytes = acknowledgementBytes(this.owner, fault === 'lies' ? [] : digests);
    return Promise.resolve({ ...this.portsOf(node).sign(bytes), digests });
  }

  private portsOf(node: NodeId): ReadSignerPorts {
    const { owner } = this;
    const key = this.keys[owner.committee.indexOf(node) ?? -1];
    const sign = key && signatureSuite('ed25519').prepareSigner(key.privateKey);
    const replica = { readBarrier: () => 0, executed: () => 0 };
    return {
      load: owner.load,
      fillSequence: () => Promise.resolve(this.filledSequences++),
      swarmId: owner.swarmId,
      committee: () => owner.committee,
      replica: () => replica,
      isRunning: () => true,
      view: () => this.sharing.state,
      sign: (bytes) => sign && { node_id: node, signature: toBase64Url(sign(bytes)) },
    };
  }

  private async answer(node: NodeId, epoch: number, questions: readonly ReadQuestion[]): Promise<unknown> {
    this.asked.push({ node, questions });
    if (this.overloaded.includes(node)) throw new RefusedRequest(429, 'OVERLOADED', 'overloaded');
    const fault = this.sharing.faults[node];
    if (fault === 'silent') return new Promise(() => undefined);
    if (fault === 'refuses') throw new Error('refused');
    const answered = fault === 'lies' ? questions.map(({ nonce }) => ({ nonce, reads: [] })) : questions;
    try {
      return (await new ReadSigner(this.portsOf(node)).answer(epoch, answered))?.statement;
    } catch (error) {
      throw isSandboxFailure(error) ? new RefusedRequest(503, 'SANDBOX_FAILED', 'failed') : error;
    }
  }
}
