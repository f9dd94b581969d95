import type { Authentic, MemberIndex } from '@concordat/protocol';
import type { Change, Fault } from '../schedules/schedule';
import type { Packet } from './packet';

/**
 * A scheduled event. An event for a member's process records how often that member had been started (`life`), and is
 * discarded if the member has restarted since.
 */
export type SimulatorEvent =
  | {
      /** A packet arrives at its receiver, or with `route` at the broker, if links are limited. */
      readonly kind: 'deliver' | 'route';
      readonly from: MemberIndex;
      readonly to: MemberIndex;
      readonly packet: Packet;
      /** The packet's sequence number on its link. */
      readonly number: number;
    }
  | { readonly kind: 'submit'; readonly to: MemberIndex; readonly envelope: Authentic }
  | { readonly kind: 'fault'; readonly fault: Fault }
  | { readonly kind: 'heal'; readonly fault: Fault }
  /** A request for a membership change. */
  | { readonly kind: 'change'; readonly change: Change }
  | { readonly kind: 'restart'; readonly member: MemberIndex }
  | { readonly kind: 'resume'; readonly member: MemberIndex }
  | { readonly kind: 'adversary'; readonly member: MemberIndex }
  | ProcessEvent;

/**
 * An event that a member's process is waiting for. `life` counts the member's starts, so an event from before a crash
 * can be ignored.
 */
export interface ProcessEvent {
  readonly kind: 'turn' | 'timer' | 'disk';
  readonly member: MemberIndex;
  readonly life: number;
  /** The callback, or undefined if the event was cancelled. */
  run: (() => void) | undefined;
}
