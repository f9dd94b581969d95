import type { Digest, EngineName, MessageKind, Signed } from '@concordat/protocol';
import { othersOf, type Adversary, type AdversaryMaker } from '../adversaries/adversary';
import { packetOf } from '../world/packet';
import { quickHash } from '../keys/quick-hash';
import { mutationsOf } from './of-kind';
import type { Mutation, Seen } from './mutation';
import { bytesOf, playScene, type SceneResult } from './scene';

/** Whether the mutated message is sent in addition to the original or instead of it. */
type Placing = 'beside' | 'instead';

/**
 * One run of the scenario with one mutated message. `place` is the index of that message among those that the member
 * sent.
 */
export interface MutationRun {
  readonly member: number;
  readonly place: number;
  readonly kind: MessageKind;
  readonly mutation: string;
  readonly placing: Placing;
  /** True if the mutated message passed verification and reached the engine of some correct member. */
  readonly passed: boolean;
  /** True if some correct member found a proof against the sender. */
  readonly proven: boolean;
  readonly result: SceneResult;
}

/** A member's message in the recorded run, with the messages observed before it was sent. */
interface Recorded {
  readonly message: Signed;
  readonly seen: Seen;
}

/** Records the messages that one member sends in the scenario when it behaves honestly. */
export function recordScene(
  engine: EngineName,
  member: number,
  tolerated: readonly string[] = [],
): { readonly recorded: readonly Recorded[]; readonly result: SceneResult } {
  const recorded: Recorded[] = [];
  const messages: Signed[] = [];
  const digests: Digest[] = [];
  const note = (message: Signed): void => {
    messages.push(message);
    const isProposal = message.kind === 'prePrepare' || message.kind === 'proposal';
    if (isProposal && !digests.includes(message.digest)) digests.push(message.digest);
  };
  const maker: AdversaryMaker = () => {
    const isNew = firstTime();
    return {
      divert: (message) => {
        if (message.sender === member && isNew(message)) {
          recorded.push({ message, seen: { digests: [...digests], messages: [...messages] } });
          note(message);
        }
        return [message];
      },
      observe: note,
    };
  };
  return { result: playScene(engine, member, maker, tolerated), recorded };
}

/** An adversary that mutates exactly one message of its member. */
class Mutator implements Adversary {
  private readonly isNew = firstTime();
  private count = 0;
  private target: Signed | undefined;
  changed: Signed | undefined;

  constructor(
    private readonly tools: Parameters<AdversaryMaker>[0],
    private readonly place: number,
    private readonly mutation: Mutation,
    private readonly placing: Placing,
  ) {}

  divert(message: Signed): readonly Signed[] {
    if (message.sender !== this.tools.self) return [message];
    if (this.isNew(message) && this.count++ === this.place) {
      this.target = message;
      this.changed = this.mutation.make(this.tools.signer);
      // Send the mutated message to all members, even if the original was for only one, so that more of them can be
      // deceived.
      if (this.placing === 'beside')
        for (const to of othersOf(this.tools)) this.tools.transmit(to, packetOf(this.changed));
    }
    const isTarget = this.target?.kind === message.kind && this.target.digest === message.digest;
    return isTarget && this.placing === 'instead' && this.changed !== undefined ? [this.changed] : [message];
  }
}

/**
 * Returns a predicate that is true only the first time that it sees a message. A retransmission is not a new message.
 */
function firstTime(): (message: Signed) => boolean {
  const known = new Set<string>();
  return ({ kind, view, sequence, digest }) => {
    const key = `${kind} ${String(view)} ${String(sequence)} ${digest}`;
    if (known.has(key)) return false;
    known.add(key);
    return true;
  };
}

/** The options of a mutation sweep. */
export interface MutationSweep {
  readonly engine: EngineName;
  /** The members whose messages are mutated. */
  readonly members: readonly number[];
  /**
   * How many messages of each kind to mutate per member. Only the first ones are used, because later ones are similar.
   */
  readonly ofKindMax: number;
  /** Selects the mutations to apply. By default, all are applied. */
  readonly isWanted?: (kind: MessageKind, mutation: string) => boolean;
  /**
   * Rules whose violation does not end a run. A test of the checkers uses this option to let the run continue until a
   * different rule is violated.
   */
  readonly tolerated?: readonly string[];
}

/**
 * Runs the scenario twice for every mutation of every message: once with the mutated message in addition to the
 * original, and once instead of it.
 */
export function* sweepMutations({
  engine,
  members,
  ofKindMax,
  isWanted,
  tolerated,
}: MutationSweep): Generator<MutationRun> {
  for (const member of members) {
    const ofKind = new Map<MessageKind, number>();
    for (const [place, { message, seen }] of recordScene(engine, member, tolerated).recorded.entries()) {
      const count = (ofKind.get(message.kind) ?? 0) + 1;
      ofKind.set(message.kind, count);
      if (count > ofKindMax) continue;
      for (const mutation of mutationsOf(message, seen, quickHash, CHECKPOINT_INTERVAL)) {
        if (isWanted?.(message.kind, mutation.name) === false) continue;
        for (const placing of ['beside', 'instead'] as const)
          yield runMutation(engine, member, place, message.kind, mutation, placing, tolerated);
      }
    }
  }
}

/** The checkpoint interval in the scenario's member table. */
const CHECKPOINT_INTERVAL = 2;

function runMutation(
  engine: EngineName,
  member: number,
  place: number,
  kind: MessageKind,
  mutation: Mutation,
  placing: Placing,
  tolerated: readonly string[] | undefined,
): MutationRun {
  let mutator: Mutator | undefined;
  const result = playScene(
    engine,
    member,
    (tools) => (mutator = new Mutator(tools, place, mutation, placing)),
    tolerated,
  );
  const passed = mutator?.changed !== undefined && result.taken.has(bytesOf(mutator.changed));
  const proven = result.proofs.some(({ evidence }) => evidence.accused === member);
  return { member, place, kind, mutation: mutation.name, placing, passed, proven, result };
}
