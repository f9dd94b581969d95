import { type EnvelopeResults, type StableState } from '@concordat/consensus';
import { nativeHash, signatureSuite, type StoredKey } from '@concordat/crypto';
import { sharedStateModule } from '@concordat/modules';
import { type Digest, type Envelope, isAboutState, type NodeId } from '@concordat/protocol';
import {
  type Attestation,
  confirmationBytes,
  readStateRequest,
  SharedState,
  type Elapsed,
  type Question,
  type Result,
} from '@concordat/shared-state';
import { type MemberPort } from '../member/member-port';
import { ATTEST_WAIT_MS } from '../state/attestation-groups';
import { Attesters } from '../state/attesters';
import { MemberState } from '../state/member-state';
import { SavedTimes } from '../state/saved-times';
import { echoSandbox } from './echo-sandbox';
import { onlyModuleView } from './module-view';

type Owner = Pick<MemberPort, 'nodeId' | 'swarmId' | 'committee' | 'monotonicMs' | 'load'>;

/** The real shared state for a fake member, with simulated peers that attest its results. */
export class FakeSharing {
  readonly state: SharedState;
  member: MemberState;
  expiredLeases = 0;
  /** Every list of elapsed timer values (such as those of leases) that the member has saved, oldest first. */
  readonly saved: (readonly Elapsed[])[] = [];
  /** The requests that the member has submitted on its own behalf. */
  readonly ordered: unknown[] = [];
  /** The peers from which the member has requested a signature, in order. */
  readonly asked: string[] = [];
  /**
   * The faulty peers, by node id. Instead of signing the correct result, such a peer stays silent, signs a false
   * result, or refuses.
   */
  faults: Readonly<Record<string, 'silent' | 'lies' | 'refuses'>> = {};
  stable: StableState | undefined;

  /** `keys` contains the keys of all members, in the order of the member table. */
  constructor(
    private readonly owner: Owner,
    private readonly keys: readonly Omit<StoredKey, 'scheme'>[],
  ) {
    const { swarmId, committee } = owner;
    const suite = signatureSuite('ed25519');
    this.state = new SharedState({
      hash: nativeHash,
      swarmId,
      committee,
      verify: (...signed) => suite.verify(...signed),
      sandbox: echoSandbox,
    });
    this.member = this.start();
  }

  /** Simulates a restart after `kill -9`: the member keeps only the shared state and the last saved elapsed times. */
  restart(): void {
    this.member.stop();
    this.member = this.start();
    this.member.look();
  }

  private start(): MemberState {
    const { owner, saved } = this;
    const store = {
      read: () => Promise.resolve([]),
      write: (times: readonly Elapsed[]) => Promise.resolve(void saved.push(times)),
    };
    return new MemberState({
      savedTimes: new SavedTimes(saved.at(-1) ?? [], store, { warn: () => undefined }),
      ...this.portsOf(owner.nodeId),
      replica: () => ({
        moduleView: onlyModuleView(sharedStateModule, () => this.state),
        stableState: () => this.stable,
      }),
      order: (_, value, priority = 'normal') =>
        Promise.resolve(void this.ordered.push({ ...readStateRequest(value), priority })),
      monotonicMs: () => owner.monotonicMs(),
      onLeaseExpired: () => this.expiredLeases++,
      runObserver: { onRun: (...run) => owner.load.code.onRun(...run), onFailure: () => undefined },
      clock: () => Date.now(),
    });
  }

  /** Executes the envelopes of a batch. */
  execute(envelopes: readonly Envelope[]): EnvelopeResults<Result>[] {
    const executed = envelopes.filter(isAboutState).map((envelope) => {
      const execute = this.state.executorOf(envelope, Date.now());
      return {
        envelope: envelope.id,
        results: envelope.requests.map(({ category, value }) => (category === 'state' ? execute(value) : null)),
      };
    });
    this.state.endBatch();
    return executed;
  }

  /** Returns a peer's confirmation of the epoch, or simulates the peer's fault. */
  confirm(node: NodeId, nonce: Digest): Promise<unknown> {
    const { swarmId, committee } = this.owner;
    const fault = this.faults[node];
    if (fault === 'silent') return new Promise(() => undefined);
    if (fault === 'refuses') return Promise.reject(new Error('refused'));
    const bytes = confirmationBytes(swarmId, committee, fault === 'lies' ? swarmId : nonce);
    return Promise.resolve({ signatures: [new Attesters(this.portsOf(node)).sign(bytes)] });
  }

  private portsOf(nodeId: NodeId): ConstructorParameters<typeof Attesters>[0] {
    const { swarmId, committee } = this.owner;
    const key = this.keys[committee.indexOf(nodeId) ?? -1];
    const identity = { nodeId, swarmId, keys: { in: () => key && ({ scheme: 'ed25519', ...key } as const) } };
    return {
      identity,
      committee: () => committee,
      ask: (node, question) => this.answer(node, question),
      askForGroup: async (node, [envelope = '']) => {
        const attestation = await this.answer(node, { envelope });
        return { signatures: [attestation?.signature] };
      },
      isBusy: () => false,
    };
  }

  private truthOf(question: Question): unknown {
    if ('log' in question) throw new Error('these peers have no log');
    if ('envelope' in question) return this.member.resultsOf(question.envelope);
    return 'ticket' in question ? this.state.tickets.registry.get(question.ticket) : this.state.changes(question);
  }

  private async answer(node: NodeId, question: Question): Promise<Attestation | undefined> {
    this.asked.push(node);
    const fault = this.faults[node];
    if (fault === 'silent') return new Promise(() => undefined);
    if (fault === 'refuses') return Promise.reject(new Error('refused'));
    if (
      'envelope' in question &&
      !(await this.member.until(() => this.truthOf(question) !== undefined, ATTEST_WAIT_MS))
    )
      throw new Error('behind');
    return new Attesters(this.portsOf(node)).attest(question, fault === 'lies' ? [] : this.truthOf(question));
  }
}
