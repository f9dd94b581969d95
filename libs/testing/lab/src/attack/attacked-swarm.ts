import { askMembers } from '@concordat/client';
import { EpochFollower } from '@concordat/client/internal';
import { MessageVerifiers, nativeHash, verifierPrimitives } from '@concordat/crypto';
import { type Bus } from '@concordat/nats';
import {
  decodeTransportFrame,
  epochOfMessage,
  isRejection,
  subjectsOf,
  swarmId,
  type Committee,
  type Digest,
  type Genesis,
  type Verified,
} from '@concordat/protocol';

/** The interval at which members are polled for new epochs. */
const EPOCHS_EVERY_MS = 1_000;

/** An attacker's view of a swarm. The attacker has some member keys, and can subscribe and publish on the broker. */
export class AttackedSwarm {
  readonly swarmId: Digest;
  readonly subjects: ReturnType<typeof subjectsOf>;
  readonly primitives: ReturnType<typeof verifierPrimitives>;
  private readonly follower: EpochFollower;
  private readonly messageVerifiers: MessageVerifiers;
  private readonly timer: NodeJS.Timeout;

  private constructor(
    readonly genesis: Genesis,
    readonly bus: Bus,
  ) {
    this.swarmId = swarmId(nativeHash, genesis);
    this.subjects = subjectsOf(genesis.swarm);
    this.primitives = verifierPrimitives(genesis.table.signatureScheme);
    const ask = askMembers(bus, genesis.swarm);
    this.follower = new EpochFollower({
      genesis,
      primitives: this.primitives,
      ask: (after) => ask('cluster.epochs', { after }),
      monotonicMs: () => performance.now(),
      onEpoch: () => undefined,
      // A failed request needs no handling, because the timer repeats the request one second later.
      onFailed: () => undefined,
    });
    this.messageVerifiers = new MessageVerifiers(this.follower.epochs, this.swarmId);
    this.timer = setInterval(() => void this.follower.catchUp(), EPOCHS_EVERY_MS);
  }

  /** Creates the view of the swarm, and fetches all epochs up to the current one. */
  static async join(genesis: Genesis, bus: Bus): Promise<AttackedSwarm> {
    const swarm = new AttackedSwarm(genesis, bus);
    await swarm.catchUp();
    return swarm;
  }

  /** Fetches new epochs before the next poll, unless they were just fetched. */
  async catchUp(): Promise<void> {
    await this.follower.catchUp();
  }

  /** The members of the current epoch. */
  get committee(): Committee {
    return this.follower.epochs.newest;
  }

  get epochs(): EpochFollower['epochs'] {
    return this.follower.epochs;
  }

  /**
   * Decodes and verifies a member's message. Returns undefined if the message is invalid, or if its epoch is not known
   * yet.
   */
  read(bytes: Uint8Array): Verified | undefined {
    if (isRejection(decodeTransportFrame(bytes, this.epochs.limits))) return undefined;
    const epoch = epochOfMessage(bytes);
    if (epoch > this.committee.epoch) return undefined;
    const message = this.messageVerifiers.verify(new Uint8Array(bytes), epoch);
    return isRejection(message) ? undefined : message;
  }

  close(): void {
    clearInterval(this.timer);
  }
}
