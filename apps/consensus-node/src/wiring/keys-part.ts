import { Inject, Injectable } from '@nestjs/common';
import { MemberBallots } from '../ballots/member-ballots';
import { systemClock } from '../clocks/system-clock';
import { MEMBER_OPTIONS, type MemberOptions } from '../member/member-options';
import { askForPart } from '../swarm-key/ask-for-part';
import { SwarmKeys } from '../swarm-key/swarm-keys';
import { GatewayPart } from './gateway-part';
import { NetworkPart } from './network-part';
import { Recovery } from './recovery';

/** The member's work with threshold keys: its share of the swarm key, and its duties in ballots. */
@Injectable()
export class KeysPart {
  readonly swarmKeys: SwarmKeys;
  readonly ballots: MemberBallots;

  constructor(
    @Inject(MEMBER_OPTIONS) { identity, settings, metrics, logger }: MemberOptions,
    { start }: Recovery,
    { peerBus, clocks }: NetworkPart,
    { order }: GatewayPart,
  ) {
    const common = { identity, metrics, logger, order, monotonicMs: () => systemClock.monotonicMs() };
    this.swarmKeys = new SwarmKeys({ ...common, ask: askForPart(peerBus, identity.genesis.swarm) });
    this.ballots = new MemberBallots({
      ...common,
      epochs: start.epochs,
      now: () => clocks.deadlineTime(),
      approvesProposals: settings.local.APPROVE_PROPOSALS,
    });
  }
}
