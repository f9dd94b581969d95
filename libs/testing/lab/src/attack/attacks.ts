import { type ThreatKind } from '@concordat/guards';
import { collude, equivocate, flood, malformed, replay, type ForgeryAttack } from './forgeries';
import { delay, partition, slowLeader, withhold, type NetworkFault } from './network-faults';

/**
 * A simulated attack. It either sends extra messages signed with a member's key, or drops or delays the member's real
 * messages.
 */
export type Attack = {
  /** A human-readable description of the attack. */
  readonly description: string;
  /** The kinds of threat that the guards may report for this attack. */
  readonly threats: readonly ThreatKind[];
  /** True if the attack uses f members, the most that the swarm tolerates. */
  readonly together?: true;
  /** True if the attack leaves evidence, for which the swarm isolates the members. */
  readonly provable?: true;
  /** True if the member must be the leader. */
  readonly leads?: true;
} & ({ readonly lying: ForgeryAttack } | { readonly networkFault: NetworkFault });

/** All attacks, by name. */
export const ATTACKS = {
  flood: {
    description: 'send 1,000 signed but meaningless messages per second',
    threats: ['message-flooding'],
    lying: flood,
  },
  equivocate: {
    description: 'send two conflicting votes for every proposal',
    threats: ['equivocation'],
    provable: true,
    lying: equivocate,
  },
  withhold: {
    description: 'drop the votes, but keep sending heartbeats',
    threats: ['selective-participation'],
    networkFault: withhold,
  },
  delay: {
    description: 'delay all messages by slightly less than the timeout after which a leader is replaced',
    threats: ['timing-manipulation', 'slow-leader'],
    networkFault: delay,
  },
  'slow-leader': {
    description: 'become the leader, and delay each proposal by slightly less than the timeout',
    threats: ['slow-leader', 'timing-manipulation'],
    leads: true,
    networkFault: slowLeader,
  },
  collude: {
    description: 'make f members vote together for a value that was not proposed',
    threats: ['coordinated-attack', 'equivocation'],
    together: true,
    provable: true,
    lying: collude,
  },
  replay: { description: 'send old messages again', threats: ['replay'], lying: replay },
  partition: {
    description: 'cut the member off from all other members',
    threats: ['network-partition'],
    networkFault: partition,
  },
  malformed: {
    description: 'send messages that cannot be decoded or verified',
    threats: ['malformed-traffic'],
    lying: malformed,
  },
} as const satisfies Readonly<Record<string, Attack>>;
export type AttackName = keyof typeof ATTACKS;
