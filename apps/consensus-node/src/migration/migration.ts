import { ApiError } from '@concordat/api';
import { type ReplicaState } from '@concordat/consensus';
import { type KeySigner } from '@concordat/guards';
import {
  type Approval,
  type Committee,
  type Digest,
  encodeSystemRequest,
  isServed,
  type MemberIndex,
  type NodeId,
  OLDEST_SERVED_PROTOCOL,
  type Operation,
  operationBytes,
  protocolOf,
} from '@concordat/protocol';
import { type OrderRequest } from '../requests/order-request';
import { type MemberLogger } from '../telemetry/member-log';

/** A peer's unverified signatures, one for each upgrade, or the reason why there are none. */
export type PeerApprovals = readonly Uint8Array[] | 'older-release' | 'no-response';

/** The functions through which a Migration uses its member. */
export interface MigrationPorts {
  readonly nodeId: NodeId;
  readonly swarmId: Digest;
  readonly committee: () => Committee;
  readonly state: () => Pick<ReplicaState, 'membersNonce' | 'next'>;
  /** Returns a signer with this member's key in the member table, or undefined for an observer. */
  readonly signer: () => KeySigner | undefined;
  readonly verify: (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => boolean;
  /** Requests a peer's approvals. Never rejects. */
  readonly ask: (node: NodeId) => Promise<PeerApprovals>;
  readonly order: OrderRequest;
  readonly monotonicMs: () => number;
  readonly logger: Pick<MemberLogger, 'info'>;
}

/** The progress of a migration, as callers and operators see it. */
export interface MigrationStatus {
  readonly message: string;
  /** True while the migration waits for members that run an older release. */
  readonly awaitsRollout: boolean;
}

/** The upgrades that are left at one position of the log, and the approvals that have arrived for them. */
interface Round {
  readonly id: string;
  readonly upgrades: readonly Operation[];
  /** The verified approvals of each voter, in the order of `upgrades`. */
  readonly approvals: Map<MemberIndex, readonly Approval[]>;
  /** Since when the upgrades can be submitted. */
  dueMs?: number;
}

interface Wait {
  readonly text: string;
  readonly isRollout?: boolean;
}

const STEP_INTERVAL_MS = 250;
/**
 * How long a quorum waits for running members of an older release, after the latest voter has joined. The migration
 * stops such members, and a rollout may not continue while a member is down. The limit keeps a liar from blocking it.
 */
export const ROLLOUT_WAIT_MS = 60_000;
/** The members submit the upgrades in turn, so that the log usually gets only one copy. */
export const TURN_MS = 2_000;

/**
 * Ends the epoch of a swarm whose protocol is no longer served (Spec §7.15). A quorum of members may upgrade members in
 * every protocol, so the migration consists of ordinary system requests, and stores nothing. After a crash, it continues
 * from the log.
 */
export class Migration {
  private round: Round | undefined;
  /** When each voter first approved. It outlasts the rounds, because a lying member can begin new ones. */
  private readonly joinedMs = new Map<NodeId, number>();
  private waitsFor: Wait = { text: 'it is contacting the other members' };
  private isStepping = false;
  private nextStepMs = -Infinity;
  private hasBegun = false;

  constructor(private readonly ports: MigrationPorts) {}

  /** Undefined if the current epoch is served. */
  get status(): MigrationStatus | undefined {
    const { table } = this.ports.committee();
    if (isServed(table)) return undefined;
    return {
      message: `this member serves no calls until the swarm has migrated from protocol ${protocolOf(table)} to protocol ${OLDEST_SERVED_PROTOCOL}: ${this.waitsFor.text}`,
      awaitsRollout: this.waitsFor.isRollout === true,
    };
  }

  /**
   * Returns this member's signatures on the upgrades that are left. The caller cannot choose them: a signature on a high
   * nonce would use up the nonces of the members. Throws an ApiError if the caller migrates to another protocol.
   */
  signatures(target: number): readonly Uint8Array[] {
    if (target !== OLDEST_SERVED_PROTOCOL)
      throw new ApiError(400, 'NOT_SUPPORTED', `this release migrates only to protocol ${OLDEST_SERVED_PROTOCOL}`);
    const self = this.ports.committee().indexOf(this.ports.nodeId);
    const own = self === undefined ? undefined : this.currentRound().approvals.get(self);
    return own?.map(({ signature }) => signature) ?? [];
  }

  /** Takes the next step, if one is due. Call this periodically. Never rejects. */
  async check(): Promise<void> {
    const { committee, monotonicMs, logger } = this.ports;
    const { epoch, table } = committee();
    if (isServed(table)) {
      if (this.hasBegun) logger.info({ epoch, protocol: protocolOf(table) }, 'the swarm has migrated');
      this.hasBegun = false;
    } else if (!this.isStepping && monotonicMs() >= this.nextStepMs) {
      this.hasBegun = this.isStepping = true;
      this.waitsFor = (await this.step()) ?? this.waitsFor;
      this.isStepping = false;
      this.nextStepMs = monotonicMs() + STEP_INTERVAL_MS;
    }
  }

  /** Resolves with what the migration waits for, or with undefined if that is unchanged. */
  private async step(): Promise<Wait | undefined> {
    const { monotonicMs } = this.ports;
    const committee = this.ports.committee();
    const round = this.currentRound();
    if (round.upgrades.length === 0) return { text: 'the members are ending the old epoch' };
    const older = await this.collect(committee, round);
    if (round !== this.currentRound()) return undefined;
    const { approvals } = round;
    if (!committee.isQuorum(approvals.keys())) {
      const missing = committee.voters.filter((voter) => !approvals.has(voter));
      const names = missing.map((voter) => committee.member(voter)?.nodeId).join(', ');
      return {
        text: `it waits for a quorum, and lacks ${names}. Start them with this release`,
        isRollout: older.length > 0,
      };
    }
    if (older.length > 0 && monotonicMs() - Math.max(...this.joinedMs.values()) < ROLLOUT_WAIT_MS) {
      const text = `it waits up to ${ROLLOUT_WAIT_MS / 1_000} s for ${older.join(', ')} to start with this release`;
      return { text, isRollout: true };
    }
    this.waitsFor = { text: 'a quorum has approved, and the members are ordering the upgrades' };
    await this.submitInTurn(committee, round);
    return undefined;
  }

  private async submitInTurn(committee: Committee, round: Round): Promise<void> {
    const { nodeId, monotonicMs, order } = this.ports;
    const { approvals, upgrades } = round;
    const self = committee.indexOf(nodeId);
    const turn = committee.voters.filter((voter) => approvals.has(voter)).findIndex((voter) => voter === self);
    round.dueMs ??= monotonicMs();
    if (turn < 0 || monotonicMs() - round.dueMs < turn * TURN_MS) return;
    const requests = upgrades.map((operation, index) =>
      encodeSystemRequest({ operation, approvals: [...approvals.values()].flatMap((each) => each[index] ?? []) }),
    );
    await Promise.all(requests.map((request) => order('system', request, 'critical')));
  }

  /** Asks the voters whose approvals are missing. Returns those that run an older release. */
  private async collect(committee: Committee, round: Round): Promise<readonly NodeId[]> {
    const { ask, verify, swarmId, monotonicMs } = this.ports;
    const older = await Promise.all(
      committee.voters.map(async (voter): Promise<readonly NodeId[]> => {
        const member = committee.member(voter);
        if (member === undefined || round.approvals.has(voter)) return [];
        const { nodeId, publicKey } = member;
        const response = await ask(nodeId);
        if (typeof response === 'string') return response === 'older-release' ? [nodeId] : [];
        // An honest peer signs other upgrades while it is at another position of the log.
        const approvals = round.upgrades.flatMap((upgrade, index) => {
          const signature = response[index];
          return signature && verify(publicKey, operationBytes(swarmId, upgrade), signature)
            ? [{ publicKey, signature }]
            : [];
        });
        if (approvals.length < round.upgrades.length) return [];
        round.approvals.set(voter, approvals);
        this.joinedMs.getOrInsert(nodeId, monotonicMs());
        return [];
      }),
    );
    return older.flat();
  }

  /** Derives the upgrades from the replicated state, so that honest members sign the same ones. */
  private currentRound(): Round {
    const { nodeId, swarmId, signer } = this.ports;
    const committee = this.ports.committee();
    const { membersNonce, next = committee.table } = this.ports.state();
    const left = next.members.filter(({ protocol }) => !isServed(protocol)).map((member) => member.nodeId);
    const id = [committee.epoch, membersNonce, ...left].join(' ');
    if (this.round?.id === id) return this.round;
    const upgrades = left.map((node, index): Operation => {
      return { kind: 'upgrade', nonce: membersNonce + 1 + index, node_id: node, protocol: OLDEST_SERVED_PROTOCOL };
    });
    this.round = { id, upgrades, approvals: new Map() };
    const self = committee.indexOf(nodeId);
    const own = signer();
    if (self !== undefined && own !== undefined && committee.isVoter(self)) {
      const { publicKey, sign } = own;
      const approvals = upgrades.map((upgrade) => ({ publicKey, signature: sign(operationBytes(swarmId, upgrade)) }));
      this.round.approvals.set(self, approvals);
    }
    return this.round;
  }
}
