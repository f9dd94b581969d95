import { nativeHash, type KeyPair } from '@concordat/crypto';
import { connectBus } from '@concordat/nats';
import {
  decodeFrame,
  decodePayload,
  digest,
  isRejection,
  sequence,
  subjectsOf,
  wireLimits,
  type Committee,
  type MemberIndex,
  type View,
  type ViewChangeReference,
} from '@concordat/protocol';
import { until } from '@concordat/until';
import { signedMessage } from './liar';
import type { Swarm } from './swarm';

/**
 * Simulates a Byzantine leader by signing with a member's key, while the member's real process keeps running. Waits
 * until a quorum requests view `at`, then sends a NEW-VIEW with a batch that no member has prepared.
 */
export async function startViewWithALie(
  swarm: Swarm,
  name: string,
  key: KeyPair,
  committee: Committee,
  at: View,
): Promise<void> {
  const bus = await connectBus({ url: swarm.nats.url, name: 'new-view liar' });
  const subjects = subjectsOf(swarm.genesis.swarm);
  const limits = wireLimits(committee.table);
  const asked = new Map<MemberIndex, ViewChangeReference>();
  bus.subscribe(subjects.allConsensus, (bytes) => {
    const frame = decodeFrame(bytes, limits);
    const message = isRejection(frame) ? frame : decodePayload(nativeHash, frame, limits);
    if (isRejection(message) || message.kind !== 'viewChange' || message.view !== at) return;
    asked.set(message.sender, { sender: message.sender, digest: message.digest });
  });
  try {
    const isAsked = (): Promise<true | undefined> => Promise.resolve(committee.isQuorum(asked.keys()) || undefined);
    await until(`a quorum asks for view ${String(at)}`, isAsked);
    const lie = signedMessage(swarm, name, key, committee, {
      kind: 'newView',
      view: at,
      sequence: sequence(0),
      viewChanges: [...asked.values()].sort((a, b) => a.sender - b.sender),
      entries: [{ sequence: sequence(30), digest: digest('c'.repeat(64)) }],
    });
    bus.publish(subjects.consensus(name, 'newView'), lie);
  } finally {
    await bus.close();
  }
}
