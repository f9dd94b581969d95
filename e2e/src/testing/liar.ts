import { randomBytes } from 'node:crypto';
import { createSigner, nativeHash, signatureSuite, type KeyPair } from '@concordat/crypto';
import { connectBus, type NatsBus } from '@concordat/nats';
import {
  digest,
  encodeMessage,
  signMessage,
  sequence,
  subjectsOf,
  swarmId,
  view,
  type Committee,
  type Draft,
  type NodeId,
  type View,
} from '@concordat/protocol';
import type { Swarm } from './swarm';

/** Returns the member that collects the HotStuff votes of view `at`, which is the leader of the next view. */
export function collectorOf(committee: Committee, at: View): NodeId {
  const collector = committee.member(committee.leaderOf(view(at + 1)));
  if (collector === undefined) throw new Error(`nobody leads view ${String(at + 1)}`);
  return collector.nodeId;
}

/**
 * Simulates a Byzantine member by signing contradictory messages with a member's key, while the member's real process
 * keeps running.
 */
export class Liar {
  /** The number of messages sent. */
  sent = 0;

  constructor(
    private readonly swarm: Pick<Swarm, 'genesis'>,
    private readonly name: string,
    private readonly key: KeyPair,
    private readonly bus: Pick<NatsBus, 'publish' | 'close'>,
  ) {}

  static async connect(swarm: Swarm, name: string, key: KeyPair): Promise<Liar> {
    return new Liar(swarm, name, key, await connectBus({ url: swarm.nats.url, name: 'liar' }));
  }

  /**
   * Sends two PREPAREs and two COMMITs with different digests for each of `count` sequences, in view 0 of the epoch.
   */
  equivocate(committee: Committee, from: number, count: number, inView = 0): void {
    for (let at = from; at < from + count; at++) {
      for (const kind of ['prepare', 'commit'] as const) {
        for (let time = 0; time < 2; time++) {
          const lie: Draft = {
            kind,
            view: view(inView),
            sequence: sequence(at),
            digest: digest(randomBytes(32).toHex()),
          };
          this.bus.publish(
            subjectsOf(this.swarm.genesis.swarm).consensus(this.name, kind),
            signedMessage(this.swarm, this.name, this.key, committee, lie),
          );
          this.sent += 1;
        }
      }
    }
  }

  /**
   * Sends two conflicting HotStuff votes to each other member. The votes are for the first view after `from` in which
   * the recipient collects votes. The Byzantine member's real votes then do not count until those views have passed.
   */
  equivocateAbove(committee: Committee, from: number, at: number): void {
    const subjects = subjectsOf(this.swarm.genesis.swarm);
    const reported = new Set<string>([this.name]);
    const lastViews = committee.voters.map(
      (_, ahead) => committee.nextTermAfter(view(from + 2 + ahead * committee.viewsPerTerm)) - 1,
    );
    for (const next of [from + 1, ...lastViews]) {
      const collector = collectorOf(committee, view(next));
      if (reported.has(collector)) continue;
      reported.add(collector);
      for (let time = 0; time < 2; time++) {
        const place = { view: view(next), sequence: sequence(at), digest: digest(randomBytes(32).toHex()) };
        const vote = signedMessage(this.swarm, this.name, this.key, committee, { kind: 'vote', ...place });
        this.bus.publish(subjects.direct(collector, this.name, 'vote'), vote);
        this.sent += 1;
      }
    }
  }

  close(): Promise<void> {
    return this.bus.close();
  }
}

let lastNumber = 0n;

/**
 * Returns a message number that is higher than any that the member's real process uses. That process derives its
 * numbers from its start time, so the current time gives a higher number.
 */
function nextNumber(): bigint {
  const now = BigInt(Date.now()) << 20n;
  lastNumber = now > lastNumber ? now : lastNumber + 1n;
  return lastNumber;
}

/** Returns an encoded message, signed with a member's key in the epoch of `committee`. */
export function signedMessage(
  swarm: Pick<Swarm, 'genesis'>,
  name: string,
  key: KeyPair,
  committee: Committee,
  draft: Draft,
): Uint8Array {
  const { table, hash, epoch } = committee;
  const domain = { swarmId: swarmId(nativeHash, swarm.genesis), tableHash: hash };
  const suite = signatureSuite(table.signatureScheme);
  const signer = createSigner({ suite, privateKey: key.privateKey, hash: nativeHash, domain });
  const sender = committee.indexOf(name);
  if (sender === undefined) throw new Error(`${name} is no member of epoch ${String(epoch)}`);
  const sealer = { hash: nativeHash, epoch, sender, sign: signer.signStatement, nextNumber };
  return encodeMessage(signMessage(sealer, draft));
}
