import {
  signMessage,
  type Digest,
  type MemberIndex,
  type MessageKind,
  type Sequence,
  type Signed,
  type View,
} from '@concordat/protocol';
import { ADVERSARY_INTERVAL_MS, othersOf, type Adversary, type AdversaryMaker, type AdversaryTools } from './adversary';
import { packetOf, packetOfBytes, type Packet } from '../world/packet';
import { Delayer } from './delay';

/**
 * The adversaries in this file have an adjustable intensity. Each misbehaves in one way, to a given degree, and is
 * otherwise honest. They are used to find the weakest attack that the detectors still notice.
 */

const HONEST = (message: Signed): readonly Signed[] => [message];

/** Converts a rate per second into a number of actions per `act` call. */
class Rate {
  private owed = 0;

  constructor(private readonly perSecond: number) {}

  /** Returns the number of actions due in this `act` call. */
  due(): number {
    this.owed += (this.perSecond * ADVERSARY_INTERVAL_MS) / 1_000;
    const due = Math.floor(this.owed);
    this.owed -= due;
    return due;
  }
}

const toAll = (tools: AdversaryTools, packet: Packet): void => {
  for (const to of othersOf(tools)) tools.transmit(to, packet);
};

/** Behaves honestly for `afterMs`, and then like the adversary from `maker`. */
export const from =
  (afterMs: number, maker: AdversaryMaker): AdversaryMaker =>
  (tools) => {
    const adversary = maker(tools);
    let left = Math.ceil(afterMs / ADVERSARY_INTERVAL_MS);
    return {
      divert: (message, to) => (left > 0 ? [message] : adversary.divert(message, to)),
      observe: (message) => {
        if (left === 0) adversary.observe?.(message);
      },
      act: () => {
        if (left > 0) left--;
        else adversary.act?.();
      },
    };
  };

/** Signs useless messages at the given rate: votes far ahead of the window, each for a different slot. */
export const flood =
  (perSecond: number): AdversaryMaker =>
  (tools) => {
    const rate = new Rate(perSecond);
    let at = 1_000_000;
    return {
      divert: HONEST,
      act: () => {
        for (let left = rate.due(); left > 0; left--) {
          const digest = tools.random.u32().toString(16).padStart(8, '0').repeat(8) as Digest;
          at++;
          const [kind, view] =
            tools.committee.table.engine === 'pbft' ? (['commit', 0] as const) : (['vote', at] as const);
          toAll(
            tools,
            packetOf(signMessage(tools.signer, { kind, view: view as View, sequence: at as Sequence, digest })),
          );
        }
      },
    };
  };

/** Withholds a fraction of its messages of the given kinds. */
export const withhold =
  (kinds: readonly MessageKind[], share: number): AdversaryMaker =>
  ({ random }) => {
    const kept = new WeakMap<Signed, boolean>();
    const isKept = (message: Signed): boolean => kept.getOrInsertComputed(message, () => random.chance(share));
    return { divert: (message) => (kinds.includes(message.kind) && isKept(message) ? [] : [message]) };
  };

/** Sends nothing to `count` randomly chosen members. */
export const shun =
  (count: number): AdversaryMaker =>
  (tools) => {
    const shunned = new Set<MemberIndex>(tools.random.shuffled(othersOf(tools)).slice(0, count));
    return { divert: (message, to) => (shunned.has(to) ? [] : [message]) };
  };

/** Delays its messages of the given kinds by `byMs`. */
export const delay =
  (kinds: readonly MessageKind[], byMs: number): AdversaryMaker =>
  (tools) =>
    new Delayer(tools, Math.max(1, Math.round(byMs / ADVERSARY_INTERVAL_MS)), ({ kind }) => kinds.includes(kind));

/** The number of messages stored for replay. */
const KEPT = 256;

/** Replays messages received from any member, at the given rate. */
export const replay =
  (perSecond: number): AdversaryMaker =>
  (tools) => {
    const rate = new Rate(perSecond);
    const received: Packet[] = [];
    return {
      divert: HONEST,
      observe: (message) => {
        if (received.length < KEPT) received.push(packetOf(message));
      },
      act: () => {
        for (let left = rate.due(); left > 0 && received.length > 0; left--)
          tools.transmit(tools.random.pick(othersOf(tools)), packetOfBytes(tools.random.pick(received).bytes));
      },
    };
  };

/** Sends malformed messages at the given rate: random bytes, or another member's message with one bit flipped. */
export const malform =
  (perSecond: number): AdversaryMaker =>
  (tools) => {
    const { random } = tools;
    const rate = new Rate(perSecond);
    let sample: Uint8Array | undefined;
    const bytes = (): Uint8Array => {
      if (sample === undefined || random.chance(0.5)) return random.bytes(random.between(1, 200));
      const offset = random.below(sample.length);
      return sample.with(offset, (sample[offset] ?? 0) ^ (1 << random.below(8)));
    };
    return {
      divert: HONEST,
      observe: (message) => {
        sample ??= packetOf(message).bytes;
      },
      act: () => {
        for (let left = rate.due(); left > 0; left--)
          tools.transmit(random.pick(othersOf(tools)), packetOfBytes(bytes()));
      },
    };
  };

/** Applies the adversary from `maker` to only a fraction of the member's messages. */
export const sometimes =
  (share: number, maker: AdversaryMaker): AdversaryMaker =>
  (tools) => {
    const adversary: Adversary = maker(tools);
    const chosen = new WeakMap<Signed, boolean>();
    return {
      divert: (message, to) => {
        const isChosen = chosen.getOrInsertComputed(message, () => tools.random.chance(share));
        return isChosen ? adversary.divert(message, to) : [message];
      },
      observe: (message) => adversary.observe?.(message),
      act: () => adversary.act?.(),
    };
  };
