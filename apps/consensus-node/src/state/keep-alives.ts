import { askMembers } from '@concordat/client';
import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import { type Bus } from '@concordat/nats';
import { type Committee, type Digest, type MemberIndex, type NodeId } from '@concordat/protocol';
import {
  type Acknowledgement,
  acknowledgementBytes,
  type Basis,
  isRenewalQuorum,
  type KeepAlive,
  ROUND_BOUNDS,
  type VerifiedKeepAlive,
  verifyAcknowledgement,
  verifyKeepAlive,
} from '@concordat/shared-state';
import { type NodeMetrics } from '@concordat/telemetry';
import { type Job } from '../load/call-queue';
import { createJob } from '../load/member-load';
import { type ReadSigner, type ReadSignerPorts } from './read-signer';

/** Requests another member's acknowledgement. Rejects if the member returns none. The response is not yet verified. */
export type AskToAcknowledge = (node: NodeId, tableHash: Digest, keepAlives: readonly KeepAlive[]) => Promise<unknown>;

/** The dependencies of KeepAlives. */
export interface KeepAlivePorts extends Pick<ReadSignerPorts, 'swarmId' | 'committee' | 'sign'> {
  readonly self: () => MemberIndex;
  readonly barrier: Pick<ReadSigner, 'afterBarrier'>;
  /** Restarts the timers of the leases, and returns true if this member may acknowledge the keep-alive. */
  readonly accept: (keepAlive: VerifiedKeepAlive) => boolean;
  readonly ask: AskToAcknowledge;
  /** Default: `setImmediate`. */
  readonly nextTurn?: (callback: () => void) => void;
  readonly counts: Pick<NodeMetrics['state']['keepAlives'], 'inc'>;
}

/** The acknowledgements of a quorum, and the epoch of their signers. */
export interface Acknowledged {
  readonly epoch: number;
  readonly acknowledgements: readonly Acknowledgement[];
}

interface Caller extends VerifiedKeepAlive {
  readonly resolve: (response: Acknowledged | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/** How long a round waits for a member. A holder that cannot wait as long orders its renewal in the meantime. */
const ROUND_MS = 2_000;
/** Giving up sooner gains nothing, because an ordered renewal would wait for the same batches, and then for its own. */
export const KEEP_ALIVE_BARRIER_MS = ROUND_MS - 500;

/** Returns a function that requests acknowledgements over the bus. */
export const askToAcknowledge =
  (bus: Pick<Bus, 'request'>, swarm: string): AskToAcknowledge =>
  (node, tableHash, keepAlives) =>
    askMembers(bus, swarm)(
      'state.attest',
      { table_hash: tableHash, keep_alives: keepAlives },
      { node, timeoutMs: ROUND_MS },
    );

/**
 * Renews leases with the acknowledgements of a quorum, and writes nothing (Spec §14.12). The keep-alives that arrive in
 * one turn of the event loop share a round, and therefore its messages and the members' signatures.
 */
export class KeepAlives {
  private callers: Caller[] = [];
  private leases = 0;

  constructor(private readonly ports: KeepAlivePorts) {}

  /** Returns undefined if the holder's signature is invalid. */
  verify(keepAlive: KeepAlive): VerifiedKeepAlive | undefined {
    return verifyKeepAlive(this.basisOf(this.ports.committee()), keepAlive);
  }

  /** Asks all voters to acknowledge a keep-alive. Resolves with undefined if the renewal must be ordered instead. */
  async renew(verified: VerifiedKeepAlive): Promise<Acknowledged | undefined> {
    const { length } = verified.keepAlive.leases;
    if (this.callers.length === ROUND_BOUNDS.keepAlives || this.leases + length > ROUND_BOUNDS.leases)
      this.startRound();
    if (this.callers.length === 0) (this.ports.nextTurn ?? setImmediate)(() => this.startRound());
    this.leases += length;
    const response = await new Promise<Acknowledged | undefined>((resolve, reject) =>
      this.callers.push({ ...verified, resolve, reject }),
    );
    this.ports.counts.inc(response === undefined ? 'no_quorum' : 'ok');
    return response;
  }

  /** Signs the keep-alives that this member accepts. Resolves with undefined if it cannot answer in that epoch. */
  async acknowledge(
    tableHash: Digest,
    keepAlives: readonly VerifiedKeepAlive[],
    job: Job,
  ): Promise<Acknowledgement | undefined> {
    const { swarmId, barrier, accept, sign } = this.ports;
    const committee = this.ports.committee();
    if (committee.hash !== tableHash) return undefined;
    const respond = (): Acknowledgement | undefined => {
      const digests = keepAlives.filter((each) => accept(each)).map(({ digest }) => digest);
      const attestation = sign(acknowledgementBytes({ swarmId, committee }, digests));
      return attestation && { ...attestation, digests };
    };
    return barrier.afterBarrier(respond, job, KEEP_ALIVE_BARRIER_MS);
  }

  private startRound(): void {
    const { callers } = this;
    if (callers.length === 0) return;
    this.callers = [];
    this.leases = 0;
    this.runRound(callers).catch((error: unknown) => callers.forEach(({ reject }) => reject(error)));
  }

  /** Responds to each caller as soon as it has a quorum, or can no longer get one. */
  private async runRound(callers: readonly Caller[]): Promise<void> {
    const committee = this.ports.committee();
    const open = new Set(callers);
    const awaited = new Set(committee.voters);
    const received = new Map<MemberIndex, Acknowledgement>();
    const take = (voter: MemberIndex, acknowledgement: Acknowledgement | undefined): void => {
      awaited.delete(voter);
      if (acknowledgement !== undefined) received.set(voter, acknowledgement);
      for (const caller of open) {
        const signed = new Map([...received].filter(([, { digests }]) => digests.includes(caller.digest)));
        const hasQuorum = isRenewalQuorum(committee, signed.keys());
        if (!hasQuorum && isRenewalQuorum(committee, [...signed.keys(), ...awaited])) continue;
        open.delete(caller);
        caller.resolve(hasQuorum ? { epoch: committee.epoch, acknowledgements: [...signed.values()] } : undefined);
      }
    };
    const keepAlives = callers.map(({ keepAlive }) => keepAlive);
    await Promise.all(
      committee.voters.map(async (voter) => {
        if (voter === this.ports.self()) {
          take(voter, await this.acknowledge(committee.hash, callers, createJob('attest_renewals', 'urgent')));
          return;
        }
        const node = committee.member(voter)?.nodeId as NodeId;
        const response = await this.ports.ask(node, committee.hash, keepAlives).catch(() => undefined);
        const verified = open.size === 0 ? undefined : verifyAcknowledgement(this.basisOf(committee), response);
        take(voter, verified?.signer === voter ? verified.acknowledgement : undefined);
      }),
    );
  }

  private basisOf(committee: Committee): Basis {
    const verify = verifierPrimitives(committee.table.signatureScheme).verifySignature;
    return { hash: nativeHash, swarmId: this.ports.swarmId, committee, verify };
  }
}
