import { encodeStateRequest } from '@concordat/shared-state';
import { Inject, Injectable } from '@nestjs/common';
import { systemClock } from '../clocks/system-clock';
import { MEMBER_OPTIONS, type MemberOptions } from '../member/member-options';
import { askAttesters } from '../state/attesters';
import { askToAcknowledge, KeepAlives } from '../state/keep-alives';
import { MemberState } from '../state/member-state';
import { askReader, UnorderedReads } from '../state/unordered-reads';
import { BackReferences } from './back-references';
import { GatewayPart } from './gateway-part';
import { NetworkPart } from './network-part';
import { Recovery } from './recovery';

/** The member's work on the shared state: timers and signed results, unordered reads, and keep-alives. */
@Injectable()
export class StatePart {
  readonly shared: MemberState;
  readonly reads: UnorderedReads;
  readonly keepAlives: KeepAlives;

  constructor(
    @Inject(MEMBER_OPTIONS) { identity, metrics, logger }: MemberOptions,
    { savedTimes }: Recovery,
    back: BackReferences,
    { peerBus, clocks }: NetworkPart,
    { load, order }: GatewayPart,
  ) {
    const { swarm } = identity.genesis;
    const shared = new MemberState({
      identity,
      order,
      savedTimes,
      committee: () => back.committee,
      replica: () => back.replica,
      ...askAttesters(peerBus, swarm),
      isBusy: () => load.utilization.isBusy,
      clock: () => systemClock.now(),
      monotonicMs: () => systemClock.monotonicMs(),
      runObserver: {
        onRun: (request, sha256) => {
          load.codeLoading.onRun();
          return load.code.onRun(request, sha256);
        },
        onFailure: (failure) => logger.error({ err: failure.cause }, failure.message),
        onResult: (result) => metrics.apps.count(result),
      },
      onLeaseExpired: () => metrics.state.leasesExpired.inc(),
    });
    const rounds = {
      swarmId: identity.swarmId,
      committee: () => back.committee,
      self: () => back.self,
      sign: (bytes: Uint8Array) => shared.attesters.sign(bytes),
    };
    this.shared = shared;
    this.reads = new UnorderedReads({
      ...rounds,
      replica: () => back.replica,
      isRunning: () => back.host.state === 'running',
      view: () => shared.view,
      ask: askReader(peerBus, swarm),
      counts: metrics.state.unorderedReads,
      load,
      fillSequence: async () => back.state().poolEnvelopes === 0 && order('state', encodeStateRequest({ op: 'tick' })),
    });
    this.keepAlives = new KeepAlives({
      ...rounds,
      barrier: this.reads.signer,
      accept: (keepAlive) => shared.acceptKeepAlive(keepAlive, clocks.deadlineTime()),
      ask: askToAcknowledge(peerBus, swarm),
      counts: metrics.state.keepAlives,
    });
  }
}
