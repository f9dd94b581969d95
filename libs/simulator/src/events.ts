import type { Authentic, MemberIndex } from '@concordat/protocol';
import type { Change, Fault } from './schedule';
import type { Packet } from './packet';

/** Something that will happen. Those of a member's process carry its life: they die with it. */
export type SimulatorEvent =
  | {
      readonly kind: 'deliver';
      readonly from: MemberIndex;
      readonly to: MemberIndex;
      readonly packet: Packet;
      /** Place among all packets of this link. */
      readonly number: number;
    }
  | { readonly kind: 'submit'; readonly to: MemberIndex; readonly envelope: Authentic }
  | { readonly kind: 'fault'; readonly fault: Fault }
  | { readonly kind: 'heal'; readonly fault: Fault }
  /** Somebody asks for a change of the members. */
  | { readonly kind: 'change'; readonly change: Change }
  | { readonly kind: 'restart'; readonly member: MemberIndex }
  | { readonly kind: 'resume'; readonly member: MemberIndex }
  | { readonly kind: 'adversary'; readonly member: MemberIndex }
  | ProcessEvent;

/** What a member's own process waits for, with the number of that process: an event of an ended life is stale. */
export interface ProcessEvent {
  readonly kind: 'turn' | 'timer' | 'disk';
  readonly member: MemberIndex;
  readonly life: number;
  /** Undefined once it is cancelled. */
  run: (() => void) | undefined;
}
