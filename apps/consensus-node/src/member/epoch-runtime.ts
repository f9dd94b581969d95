import { createReplica, type ReplayFilter } from '@concordat/consensus';
import {
  createExecutionVerifier,
  createMessageVerifier,
  createShareAdder,
  createShareSigner,
  createSigner,
  type MemberSigner,
  nativeHash,
  type MessageVerifier,
  signatureSuite,
} from '@concordat/crypto';
import { STANDARD_MODULES } from '@concordat/modules';
import {
  type Committee,
  decodeTransportFrame,
  isRejection,
  type MemberIndex,
  OBSERVER,
  memberIndexIn,
  signMessage,
  type Signed,
  unknownRules,
  type Verified,
} from '@concordat/protocol';
import { type EpochRuntime, type EpochStart } from '@concordat/replica-host';
import { type NodeSettings } from '../config/swarm-settings';
import { type MemberKeys } from '../identity/member-keys';
import { type SwarmIdentity } from '../identity/read-swarm';

/** The runtime of an epoch, with the verifier and signer that the gateway uses for envelopes. */
export interface MemberRuntime extends EpochRuntime {
  readonly messageVerifier: MessageVerifier;
  readonly signer: MemberSigner;
}

/** The parts that the runtimes of all epochs share. */
export interface RuntimeParts {
  readonly identity: SwarmIdentity;
  readonly settings: Pick<NodeSettings, 'replica'>;
  readonly replayFilter: ReplayFilter;
  /** Returns the measured round trip to a quorum. */
  readonly roundTripMs: () => number;
  readonly isBusy: () => boolean;
  readonly expectsPause: () => boolean;
  readonly idleMs: () => number;
  readonly shortestRoundTripMs: (member: MemberIndex) => number;
  /** Called for each valid message from another member. */
  readonly onReceived: (message: Verified) => void;
  /** Called for each message that this member signs. */
  readonly onSent: (message: Signed) => void;
}

/**
 * The size of the cache of verified envelopes. The cache helps if a batch arrives after its envelopes have left the
 * pool.
 */
const VERIFIED_ENVELOPES_MAX = 1 << 13;

/** Returns this node's index in an epoch's member table, or OBSERVER. */
export const memberIndexOf = (committee: Committee, keys: MemberKeys): MemberIndex =>
  memberIndexIn(committee, keys.nodeId, () => keys.in(committee) !== undefined);

/**
 * Creates the engine that the member table names, with its verifier and signer. Throws if this software does not
 * support the table's protocol.
 */
export function createRuntime(start: EpochStart, parts: RuntimeParts): MemberRuntime {
  const { identity, settings, replayFilter, onReceived, onSent } = parts;
  const { epochs, committee } = start;
  const unknown = unknownRules(committee.table);
  if (unknown !== undefined) throw new Error(unknown);
  const { swarmId, nodeId, keys } = identity;
  const suite = signatureSuite(committee.table.signatureScheme);
  const self = memberIndexOf(committee, keys);
  const domain = { swarmId, tableHash: committee.hash };
  const aggregated = committee.table.certificateForm === 'bls-aggregate';
  const replica = createReplica({
    ...start,
    swarmId,
    self,
    nodeId,
    hash: nativeHash,
    executionVerifier: createExecutionVerifier({ swarmId, hash: nativeHash, suite }),
    modules: STANDARD_MODULES,
    ...(aggregated ? { addShares: createShareAdder(committee, domain) } : {}),
    config: settings.replica,
    roundTripMs: parts.roundTripMs,
    isBusy: parts.isBusy,
    expectsPause: parts.expectsPause,
    shortestRoundTripMs: parts.shortestRoundTripMs,
    idleMs: parts.idleMs,
    replayFilter,
  });
  // A node that has no key in this epoch's member table signs with the key from `KEY_FILE`. The members do not count
  // those signatures.
  const { privateKey } = keys.in(committee) ?? keys.key;
  const signer = createSigner({ suite, privateKey, hash: nativeHash, domain });
  const messageVerifier = createMessageVerifier({
    committee,
    epochs,
    swarmId,
    hash: nativeHash,
    suite,
    admit: (statement) => replica.admit(statement),
    known: (id) => replica.waitingEnvelope(id),
    envelopeCacheMax: VERIFIED_ENVELOPES_MAX,
  });
  const messageSigner = {
    hash: nativeHash,
    epoch: committee.epoch,
    sender: self,
    sign: signer.signStatement,
    nextNumber: () => (self === OBSERVER ? 0n : replayFilter.next()),
    ...(aggregated ? { share: createShareSigner(privateKey, domain) } : {}),
  };
  return {
    committee,
    self,
    replica,
    messageVerifier,
    signer,
    headerOf(bytes) {
      const frame = decodeTransportFrame(bytes, epochs.limits);
      return isRejection(frame) ? frame : frame.statement;
    },
    verify(bytes) {
      const message = messageVerifier.verify(bytes);
      if (!isRejection(message)) onReceived(message);
      return message;
    },
    signMessage(draft) {
      const message = signMessage(messageSigner, draft);
      onSent(message);
      return message;
    },
  };
}
