import { createReplica, type ReplayGuard } from '@concordat/consensus';
import {
  createJudge,
  createOpener,
  createShareAdder,
  createShareSigner,
  createSigner,
  type MemberSigner,
  nativeHash,
  type Opener,
  signatureSuite,
} from '@concordat/crypto';
import {
  type Committee,
  decodeTransportFrame,
  isRejection,
  type MemberIndex,
  OBSERVER,
  placeIn,
  seal,
  type Signed,
  unknownRules,
  type Verified,
} from '@concordat/protocol';
import { type EpochRuntime, type EpochStart } from '@concordat/replica-host';
import { type NodeSettings } from '../config/swarm-settings';
import { type MemberKeys } from '../identity/member-keys';
import { type SwarmIdentity } from '../identity/read-swarm';

/** An epoch's runtime, with what its gateway opens and signs envelopes by. */
export interface MemberRuntime extends EpochRuntime {
  readonly opener: Opener;
  readonly signer: MemberSigner;
}

/** What the runtimes of all epochs are made of. */
export interface RuntimeParts {
  readonly identity: SwarmIdentity;
  readonly settings: NodeSettings;
  readonly replayGuard: ReplayGuard;
  /** Told of each message of others that holds. */
  readonly onHeard: (message: Verified) => void;
  /** Told of each message that this member signs. */
  readonly onSaid: (message: Signed) => void;
}

/** Envelopes remembered as verified: those whose batch comes when they have left the pool again. */
const VERIFIED_ENVELOPES_MAX = 1 << 13;

/** The place of this node in an epoch. */
export const placeOf = (committee: Committee, keys: MemberKeys): MemberIndex =>
  placeIn(committee, keys.nodeId, () => keys.in(committee) !== undefined);

/** Builds the engine that the table names, with its verifier and signer. Throws an Error for rules that are not known here. */
export function createRuntime(start: EpochStart, parts: RuntimeParts): MemberRuntime {
  const { identity, settings, replayGuard, onHeard, onSaid } = parts;
  const { epochs, committee } = start;
  const unknown = unknownRules(committee.table);
  if (unknown !== undefined) throw new Error(unknown);
  const { swarmId, nodeId, keys } = identity;
  const suite = signatureSuite(committee.table.signatureScheme);
  const self = placeOf(committee, keys);
  const domain = { swarmId, tableHash: committee.hash };
  const aggregated = committee.table.certificateForm === 'bls-aggregate';
  const replica = createReplica({
    ...start,
    swarmId,
    self,
    nodeId,
    hash: nativeHash,
    judge: createJudge({ swarmId, hash: nativeHash, suite }),
    ...(aggregated ? { addShares: createShareAdder(committee, domain) } : {}),
    config: settings.replica,
    replayGuard,
  });
  // Who is nobody there signs nothing that counts.
  const { privateKey } = keys.in(committee) ?? keys.key;
  const signer = createSigner({ suite, privateKey, hash: nativeHash, domain });
  const opener = createOpener({
    committee,
    epochs,
    swarmId,
    hash: nativeHash,
    suite,
    admit: (statement) => replica.admit(statement),
    known: (id) => replica.waitingEnvelope(id),
    envelopeCacheMax: VERIFIED_ENVELOPES_MAX,
  });
  const sealer = {
    hash: nativeHash,
    epoch: committee.epoch,
    sender: self,
    sign: signer.signStatement,
    nextNumber: () => (self === OBSERVER ? 0n : replayGuard.next()),
    ...(aggregated ? { share: createShareSigner(privateKey, domain) } : {}),
  };
  return {
    committee,
    self,
    replica,
    opener,
    signer,
    headerOf(bytes) {
      const frame = decodeTransportFrame(bytes, epochs.limits);
      return isRejection(frame) ? frame : frame.statement;
    },
    open(bytes) {
      const message = opener.open(bytes);
      if (!isRejection(message)) onHeard(message);
      return message;
    },
    seal(draft) {
      const message = seal(sealer, draft);
      onSaid(message);
      return message;
    },
  };
}
