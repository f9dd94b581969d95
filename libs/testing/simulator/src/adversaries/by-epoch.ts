import type { ReplicaConfig } from '@concordat/consensus';
import type { Authentic, Epoch, Hash, MemberIndex } from '@concordat/protocol';
import type { Adversary } from './adversary';
import { nodeNumber } from '../world/epoch-history';
import type { Signatory } from '../world/epoch-runtime';
import type { FaultWitness } from '../schedules/fault-coverage';
import type { SimulatedNetwork } from '../world/network';
import type { MessageVerifier, Packet } from '../world/packet';
import { stepOfPacket } from '../schedules/protocol-steps';
import type { Random } from '../random';
import type { Liar } from '../schedules/schedule';
import { createAdversary } from './index';
import { RemovedVoter } from './removed-voter';
import { ShareSpoiler } from './shares';
import { StallingLeader } from './stalling';

/** The dependencies of a Byzantine member's adversaries. */
export interface LiarParts {
  readonly index: MemberIndex;
  readonly hash: Hash;
  readonly random: Random;
  readonly config: ReplicaConfig;
  readonly messageVerifier: MessageVerifier;
  readonly network: SimulatedNetwork;
  readonly witness: FaultWitness;
  /** Creates a request of a client that colludes with this member. */
  readonly colludingEnvelope: (clock: number) => Authentic;
}

/**
 * Returns a factory for a Byzantine member's adversaries. It creates one adversary per epoch, and reuses it when the
 * member restarts. A stalling leader starts again with its engine, because it holds that engine's events.
 */
export function adversariesOf({ strategy, stalling }: Liar, parts: LiarParts): (signatory: Signatory) => Adversary {
  const { index, hash, random, config, messageVerifier, network, witness } = parts;
  let latest: { readonly epoch: Epoch; readonly adversary: Adversary } | undefined;
  return ({ committee, self, signer }) => {
    if (latest?.epoch === committee.epoch) return latest.adversary;
    const votes = committee.isVoter(self);
    const transmit = (to: MemberIndex, packet: Packet): void => {
      const node = nodeNumber(committee.member(to)?.nodeId ?? '');
      if (node === undefined || node === index) return;
      messageVerifier.frame(packet);
      // Count the message toward the strategy's coverage only if the member has a vote. A member without a vote runs
      // the RemovedVoter adversary instead of its strategy.
      if (votes && typeof strategy === 'string') witness.hit(strategy, stepOfPacket(packet), node);
      network.send(index, node, packet);
    };
    const tools = { self, committee, hash, signer, random, config, transmit };
    if (votes && stalling !== undefined) return new StallingLeader(tools, stalling, parts.colludingEnvelope);
    const liar = votes ? createAdversary(strategy, tools) : new RemovedVoter(tools);
    const adversary = committee.table.certificateForm === 'bls-aggregate' ? new ShareSpoiler(liar, random) : liar;
    latest = { epoch: committee.epoch, adversary };
    return adversary;
  };
}
