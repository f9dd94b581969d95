import { type NatsBusOptions } from '@concordat/nats';
import { type Reporter } from '@concordat/tooling';
import { type LivePageHandlerOptions } from '../control/live-page-handler';
import { type OperatorForm } from '../folder/operator-form';
import { type SwarmState } from '../folder/state-folder';
import { type SwarmForm } from '../folder/swarm-form';
import { type RunningGuard } from '../local-guards';
import { type LocalMember, type LocalSwarm } from '../local-swarm';
import { type FirstDecision } from '../members/first-decision';
import { type Missing } from '../members/missing';

/** The swarm that a supervisor runs. */
export interface SupervisorOptions extends SwarmForm, OperatorForm {
  /** The data directory. A new swarm is created if it contains none. */
  readonly folder: string;
  /** The name of the swarm. */
  readonly swarm?: string;
  /** The number of members of a new swarm. */
  readonly nodes?: number;
  /** The URL of a running broker. Without it, the supervisor starts one on `natsPort`. */
  readonly nats?: string;
  readonly natsPort?: number;
  /** The HTTP port of the first member. */
  readonly port: number;
  /** True to restart a member or a guard that exits. */
  readonly restart: boolean;
  /** True to run the guards. */
  readonly guards: boolean;
  /** The HTTP port of the first guard. */
  readonly guardsPort: number;
}

/** The description of a local swarm that has made its first decision. */
export interface Ready {
  readonly state: SwarmState;
  readonly natsUrl: string;
  readonly members: LocalSwarm['members'];
  /** Undefined if the disk is nearly full. */
  readonly first: FirstDecision | undefined;
  readonly guards: readonly RunningGuard[];
  /** The members that do not take part in decisions. */
  readonly missing: readonly Missing[];
  /** One sentence for each item that was found damaged and was repaired at startup. */
  readonly repaired: readonly string[];
  /** A member that takes part in decisions. */
  readonly asked: Pick<LocalMember, 'url'>;
}

/** What the program that runs a supervisor provides. */
export interface SupervisorHost {
  /** The environment of the members and the guards. */
  readonly env: Readonly<NodeJS.ProcessEnv>;
  readonly output: Reporter;
  readonly attacks: LivePageHandlerOptions['attacks'];
  /** Returns the bearer token, if the members require one. */
  readonly token: () => string | undefined;
  /** Returns the credentials for a broker that is already running. */
  readonly brokerAccess: () => Pick<NatsBusOptions, 'credentials' | 'tls'>;
  /** Called when the supervisor has exclusive use of the data directory, before any process starts. */
  readonly onStarting: () => void;
  readonly onReady: (ready: Ready) => void;
}
