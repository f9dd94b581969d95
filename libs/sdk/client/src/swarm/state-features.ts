import { createApp } from '../apps/swarm-app';
import { SwarmApps } from '../apps/swarm-apps';
import type { AppModule, SwarmApp } from '../apps/types';
import { SwarmChanges } from '../changes/swarm-changes';
import { SwarmClients } from '../clients/swarm-clients';
import { RunningWork } from '../state/running-work';
import { SwarmState } from '../state/swarm-state';
import { SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketParts } from '../tickets/ticket-parts';
import { SwarmError } from './errors';

/** The features of a client that use the shared state. */
export interface StateFeatures {
  readonly state: SwarmState;
  readonly tickets: SwarmTickets;
  readonly changes: SwarmChanges;
  readonly clients: SwarmClients;
  readonly apps: SwarmApps;
  readonly app: <Module extends AppModule>(name: string) => SwarmApp<Module>;
  /** Aborts when `close` begins. Watches and waits end then, because a running function may be waiting for one. */
  readonly closing: AbortSignal;
  /** Closes the features, and then runs `disconnect`. A repeated call only waits for the first. */
  readonly close: (disconnect: () => Promise<void>) => Promise<void>;
}

/** Creates all features on one channel. */
export function createStateFeatures(parts: TicketParts): StateFeatures {
  const running = new RunningWork(parts.channel.members.link.runtime?.stopping);
  const closing = new AbortController();
  const waitingParts = { ...parts, closed: closing.signal };
  const state = new SwarmState(parts.channel, running);
  let closed: Promise<void> | undefined;
  return {
    state,
    tickets: new SwarmTickets(waitingParts, running),
    changes: new SwarmChanges(waitingParts),
    clients: new SwarmClients(parts),
    apps: new SwarmApps(parts.channel),
    app: (name) => createApp(parts, state, name),
    closing: closing.signal,
    close(disconnect) {
      closing.abort(new SwarmError('the client is closed'));
      return (closed ??= state.close().then(disconnect));
    },
  };
}
