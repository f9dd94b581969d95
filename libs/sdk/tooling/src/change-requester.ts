import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { changeRequest } from '@concordat/client';
import { CHANGE_CALLS } from '@concordat/client/internal';
import { highestNonceIn } from '@concordat/consensus';
import { blsKeyOf, nativeHash, signatureSuite, type StoredKey } from '@concordat/crypto';
import {
  approve,
  DAY_MS,
  epoch,
  isRefusal,
  needsBlsKeys,
  nodeId,
  parseOperation,
  provenKey,
  sequence,
  swarmId,
  type Digest,
  type Genesis,
  type MemberChange,
} from '@concordat/protocol';
import { CliError, usageError } from './errors';
import { readGenesisFile } from './genesis-file';
import { type ChangeState, type HttpApi } from './http-api';
import { sendChecked } from './checked-change';
import { OPERATOR_KEY, readMemberKey } from './member-keys';

/** The keys that sign a change of the member table, and how long to wait for the change. */
export interface ChangeSettings {
  /** The path of the genesis file. */
  readonly genesis: string;
  /** The path of the operator's key. Defaults to the key next to the genesis. */
  readonly operatorKey?: string;
  /** The paths of members' keys that sign in place of the operator. */
  readonly memberKey: readonly string[];
  /** True to wait until the change takes effect, and false to wait only for the decision. */
  readonly wait: boolean;
  readonly timeoutMs: number;
  readonly nonceAbove?: number;
  /** True to make the change even if too few members could vote afterwards. */
  readonly force?: boolean;
}

/** A change of the member table, and what its caller does on each of the two ways to submit it. */
export interface ChangeSubmission<Outcome> {
  /** Builds the change. A pending change needs another proof for a new key than a system request does. */
  readonly build: (isPending: boolean) => Promise<RequestedChange> | RequestedChange;
  /** True if the change is signed or proven offline, which only a pending change allows. */
  readonly isOffline?: boolean;
  /** Adds the caller's approvals to the pending change. */
  readonly approve: (requested: RequestedChange) => Promise<Outcome>;
  /** Waits for the system request, which has been sent. */
  readonly awaitRequest: (state: Promise<ChangeState>) => Promise<Outcome>;
}

/**
 * The largest clock difference that the CLI corrects automatically. Nonces are timestamps, so an earlier change may
 * have used a nonce that is ahead of this machine's clock. In a local swarm, the CLI then retries with a higher nonce.
 */
const CLOCK_SKEW_MAX_MS = 7 * DAY_MS;

/** A membership operation from the command line, before it has a nonce. */
export type RequestedChange = MemberChange;

/** The fields of a `join` or `rotate` that describe the new key. */
export type ProvenKey = ReturnType<typeof provenKey>;

/**
 * Creates the proof of possession for a new member key. A system request needs the swarm's current position in `at`. A
 * pending change accepts the default, so its proof can be made offline.
 */
export function proveMemberKey(
  genesis: Genesis,
  node: string,
  key: StoredKey,
  at = { epoch: 0, stable_sequence: 0 },
): ProvenKey {
  const statement = {
    epoch: epoch(at.epoch),
    stableSequence: sequence(at.stable_sequence),
    nodeId: nodeId(node),
    publicKey: key.publicKey,
    ...(needsBlsKeys(genesis.table) ? { bls: blsKeyOf(key.privateKey) } : {}),
  };
  return provenKey(swarmId(nativeHash, genesis), statement, (bytes) =>
    signatureSuite(key.scheme).sign(key.privateKey, bytes),
  );
}

/** Signs membership changes with the operator's or members' keys, and sends them to one member. */
export class ChangeRequester {
  private readonly genesis: Genesis;
  private readonly swarmId: Digest;

  /** Throws a CliError if the genesis cannot be read. */
  constructor(
    readonly api: HttpApi,
    readonly settings: ChangeSettings,
    /** Returns the members that check a change before it is sent. */
    private readonly members = (): readonly HttpApi[] => [api],
  ) {
    this.genesis = readGenesisFile(settings.genesis);
    this.swarmId = swarmId(nativeHash, this.genesis);
  }

  /**
   * Creates the proof of possession for a new member key, bound to the contacted member's current epoch. Rejects with a
   * CliError on failure.
   */
  async proven(node: string, key: StoredKey): Promise<ProvenKey> {
    return proveMemberKey(this.genesis, node, key, await this.api.call('get_cluster_status'));
  }

  /**
   * Submits a change as a system request if the keys suffice, which works in every protocol. Otherwise the change becomes
   * a pending one. Rejects with a CliError on failure.
   */
  async submit<Outcome>(submission: ChangeSubmission<Outcome>): Promise<Outcome> {
    const isPending = submission.isOffline === true || (await this.needsOtherKeys());
    const requested = await submission.build(isPending);
    return isPending ? submission.approve(requested) : submission.awaitRequest(this.request(requested));
  }

  private async needsOtherKeys(): Promise<boolean> {
    const { memberKey } = this.settings;
    if (memberKey.length > 1) return false;
    const { operator_threshold: threshold, total_nodes: members } = await this.api.call('get_cluster_status');
    return threshold !== undefined && (memberKey.length === 1 ? members > 1 : threshold > 1);
  }

  private async request(requested: RequestedChange): Promise<ChangeState> {
    // The nonce is the current time in milliseconds, so it increases across all callers without any stored state.
    const nonce = Math.max(Date.now(), (this.settings.nonceAbove ?? 0) + 1);
    try {
      return await this.changeWith(requested, nonce);
    } catch (refusal) {
      // The nonce can be too low if an earlier change used a clock that was ahead.
      const highest = refusal instanceof CliError ? highestNonceIn(refusal.message) : undefined;
      if (highest === undefined) throw refusal;
      // Retry automatically only in a local swarm. A Byzantine member could report a nonce far in the future, keep the
      // change that is signed with it, and submit that change after later changes. In a local swarm the member would
      // gain nothing, because members can read the operator's key anyway.
      if (this.genesis.local === true && highest <= nonce + CLOCK_SKEW_MAX_MS)
        return this.changeWith(requested, highest + 1);
      const { exitCode, code, message } = refusal as CliError;
      const help = `if ${this.genesis.table.f + 1} members report that nonce, retry with --nonce-above ${highest}`;
      throw new CliError(
        exitCode,
        code,
        `${message}. An earlier change may have taken its nonce from a clock that was ahead: ${help}.`,
      );
    }
  }

  private changeWith(requested: RequestedChange, nonce: number): Promise<ChangeState> {
    const { wait, timeoutMs, force = false } = this.settings;
    const keys = this.keys();
    const operation = parseOperation({ ...requested, nonce });
    if (isRefusal(operation)) throw usageError(`${operation.refused.replace(/^operation\./, '')}.`);
    const approvals = keys.map(({ scheme, publicKey, privateKey }) =>
      approve(this.swarmId, operation, publicKey, (bytes) => signatureSuite(scheme).sign(privateKey, bytes)),
    );
    const { body, headers } = changeRequest(operation, approvals);
    const request = {
      ...body,
      node_id: operation.node_id,
      wait: wait ? 'epoch' : 'decision',
      timeout_ms: timeoutMs,
      ...(force && { force }),
    } as const;
    return sendChecked({ change: requested, force, first: this.api, members: this.members() }, (api) =>
      api.call(CHANGE_CALLS[operation.kind], request, { headers }),
    );
  }

  private keys(): StoredKey[] {
    const { operatorKey, memberKey, genesis } = this.settings;
    if (operatorKey !== undefined && memberKey.length > 0)
      throw usageError('pass either --operator-key or --member-key, not both.');
    const beside = join(dirname(genesis), OPERATOR_KEY);
    if (operatorKey === undefined && memberKey.length === 0 && !existsSync(beside))
      throw usageError(`no signing key: pass an operator's key with --operator-key (${beside} does not exist).`);
    const files = memberKey.length > 0 ? memberKey : [operatorKey ?? beside];
    return files.map(readMemberKey);
  }
}
