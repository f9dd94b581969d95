import { type Bus } from '@concordat/nats';
import { type HaltReason } from '@concordat/replica-host';
import { type DataFolder } from '@concordat/storage';
import { type NodeMetrics } from '@concordat/telemetry';
import { type NodeSettings } from '../config/swarm-settings';
import { type RetentionLimits } from '../disk/retention-limits';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type MemberLogger } from '../telemetry/member-log';
import { type ProposalTraces } from '../telemetry/proposal-traces';
import { type DiagnosticsPort, type SubscriptionState } from './member-port';

/** Injection token of the MemberOptions. */
export const MEMBER_OPTIONS = Symbol('member options');

/** The dependencies of a member. The member does not own them: the caller must close them. */
export interface MemberOptions {
  readonly identity: SwarmIdentity;
  readonly settings: NodeSettings;
  readonly folder: DataFolder;
  readonly retention: RetentionLimits;
  readonly bus: Bus;
  readonly subscriptions: SubscriptionState;
  readonly problems: DiagnosticsPort['problems'];
  readonly metrics: NodeMetrics;
  readonly logger: MemberLogger;
  /** Records traces of proposals. Undefined if tracing is disabled. */
  readonly traces?: ProposalTraces | undefined;
  /** Called if the member fail-stops. The process must then exit with an error. */
  readonly onHalted: (reason: HaltReason) => void;
}
