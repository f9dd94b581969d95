import { type Gateway, ProposalLookup, Proposals } from '@concordat/gateway';
import { Inject, Injectable } from '@nestjs/common';
import { systemClock } from '../clocks/system-clock';
import { Control } from '../control/control';
import { MemberLoad } from '../load/member-load';
import { checkDiskOf } from '../member/build-disk';
import { buildGateway } from '../member/build-gateway';
import { MEMBER_OPTIONS, type MemberOptions } from '../member/member-options';
import { type LogPort } from '../member/member-port';
import { readableDecisions } from '../member/storage-ports';
import { failStop } from '../member/upkeep';
import { createOrder, type OrderRequest } from '../requests/order-request';
import { BackReferences } from './back-references';
import { NetworkPart } from './network-part';
import { Recovery } from './recovery';

const WAITERS_MAX = 20_000;

/** The way of a request into the log: the limits that admit it, the gateway that submits it, and its waiting caller. */
@Injectable()
export class GatewayPart {
  readonly load: MemberLoad;
  readonly control: Control;
  readonly proposals: Proposals;
  readonly decisions: LogPort['decisions'];
  readonly lookup: ProposalLookup;
  readonly gateway: Gateway;
  /** Submits the member's own requests. */
  readonly order: OrderRequest;
  /** The estimated time to decide a proposal, from the stored decisions. */
  readonly expectedMs: number;

  constructor(
    @Inject(MEMBER_OPTIONS) { identity, settings, folder, metrics, logger, onHalted }: MemberOptions,
    { start }: Recovery,
    back: BackReferences,
    { clocks }: NetworkPart,
  ) {
    this.load = new MemberLoad(metrics.callsRefused);
    this.control = new Control({
      identity,
      settings,
      logger,
      epochs: start.epochs,
      member: back,
      host: () => back.host,
    });
    this.proposals = new Proposals({ seenMax: 2 * settings.replica.poolEnvelopesMax, waitersMax: WAITERS_MAX });
    this.decisions = readableDecisions(folder, identity.genesis.table, onHalted);
    this.lookup = new ProposalLookup(this.proposals, this.decisions, (id) => back.replica.progressOf(id));
    this.gateway = buildGateway({
      identity,
      settings,
      host: () => back.host,
      proposals: this.proposals,
      lookup: this.lookup,
      now: () => clocks.deadlineTime(),
      endOfTurn: (callback) => systemClock.nextTurn(callback),
      admits: (requests, signer) => this.control.admits(requests, signer),
      checkDisk: checkDiskOf(identity, back),
      drawNonces: failStop((count: number) => folder.gatewayCounter.next(count), onHalted),
    });
    this.order = createOrder({
      gateway: this.gateway,
      proposals: this.proposals,
      monotonicMs: () => systemClock.monotonicMs(),
      logger,
    });
    const { sumMs, count } = folder.decisions.statistics.durations;
    this.expectedMs = count === 0 ? settings.replica.phaseTimeoutMs : sumMs / count;
  }
}
