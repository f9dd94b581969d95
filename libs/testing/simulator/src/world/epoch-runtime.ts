import { createReplica, type Module, type ReplayFilter, type Replica, type ReplicaConfig } from '@concordat/consensus';
import {
  isRejection,
  OBSERVER,
  signMessage,
  type Committee,
  type Hash,
  type MemberIndex,
  type MessageSigner,
} from '@concordat/protocol';
import type { EpochRuntime, EpochStart } from '@concordat/replica-host';
import type { Adversary } from '../adversaries/adversary';
import { nodeName } from './epoch-history';
import type { NodeKeys } from '../keys/node-keys';
import type { VerifierView, MessageVerifier, Packet } from './packet';
import type { StubSignatures } from '../keys/stub-keys';

/** A node's member index in an epoch, with its signer for that epoch. */
export interface Signatory {
  readonly committee: Committee;
  readonly self: MemberIndex;
  readonly signer: MessageSigner;
}

/** An epoch's runtime, with the adversary that controls the node in that epoch, if any. */
export interface SimulatedRuntime extends EpochRuntime<Packet> {
  readonly adversary: Adversary | undefined;
}

/** The dependencies of a node's runtimes. */
export interface RuntimeParts {
  readonly index: MemberIndex;
  readonly hash: Hash;
  readonly config: ReplicaConfig;
  readonly roundTripMs?: number;
  readonly distancesMs?: readonly number[];
  readonly extendsTimeouts?: boolean;
  readonly modules: readonly Module[];
  readonly keys: NodeKeys;
  readonly signatures: StubSignatures;
  readonly messageVerifier: MessageVerifier;
  /** Creates the node's adversary. Undefined for an honest node. */
  readonly adversaryOf: ((signatory: Signatory) => Adversary) | undefined;
}

/** Builds the production engine for one epoch, with the simulator's signatures. */
export function createRuntime(start: EpochStart, parts: RuntimeParts, replayFilter: ReplayFilter): SimulatedRuntime {
  const { epochs, committee } = start;
  const {
    index,
    hash,
    config,
    modules,
    keys,
    signatures,
    messageVerifier,
    distancesMs = [],
    extendsTimeouts = false,
  } = parts;
  const self = keys.placeIn(committee);
  // An observer has no vote, so its messages need no replay counter.
  const baseSigner = signatures.messageSigner(committee, self, keys.in(committee) ?? keys.newest);
  const signer = { ...baseSigner, nextNumber: () => (self === OBSERVER ? 0n : replayFilter.next()) };
  const adversary = parts.adversaryOf?.({ committee, self, signer });
  const replica = createReplica({
    ...{ ...start, self, hash, modules, replayFilter },
    config: { ...config, ...adversary?.config },
    swarmId: signatures.swarm,
    roundTripMs: () => parts.roundTripMs ?? 0,
    shortestRoundTripMs: (member) => (member === self ? 0 : Math.max(distancesMs[member] ?? 0, distancesMs[self] ?? 0)),
    isBusy: () => extendsTimeouts,
    expectsPause: () => extendsTimeouts,
    nodeId: nodeName(index),
    executionVerifier: signatures.executionVerifier,
    addShares: signatures.shareAdderOf(committee),
  });
  if (adversary?.steer !== undefined) steer(replica, self, adversary.steer.bind(adversary));
  const admit = replica.admit.bind(replica);
  let sight: { readonly eyes: VerifierView; readonly newest: Committee } | undefined;
  return {
    ...{ committee, self, replica, adversary },
    headerOf(packet) {
      const frame = messageVerifier.frame(packet);
      return isRejection(frame) ? frame : frame.statement;
    },
    verify(packet) {
      if (sight?.newest !== epochs.newest)
        sight = { eyes: messageVerifier.viewOf(epochs, committee), newest: epochs.newest };
      const message = messageVerifier.verify(packet, sight.eyes, admit);
      if (!isRejection(message)) adversary?.observe?.(message);
      return message;
    },
    signMessage: (draft) => signMessage(signer, draft),
  };
}

function steer(replica: Replica, self: MemberIndex, eventsOf: Required<Adversary>['steer']): void {
  const step = replica.step.bind(replica);
  replica.step = (event) =>
    eventsOf(event, () => replica.state().leader === self).flatMap((each) =>
      // The host stops if it gets the answer to a submission that it did not make.
      step(each).filter(({ kind }) => each === event || (kind !== 'admitted' && kind !== 'refused')),
    );
}
