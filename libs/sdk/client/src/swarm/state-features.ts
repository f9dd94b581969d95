import { createApp } from '../apps/swarm-app';
import { SwarmApps } from '../apps/swarm-apps';
import type { AppModule, SwarmApp } from '../apps/types';
import { SwarmChanges } from '../changes/swarm-changes';
import { SwarmClients } from '../clients/swarm-clients';
import { SwarmState } from '../state/swarm-state';
import { SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketParts } from '../tickets/ticket-parts';

/** The features of a client that use the shared state. */
export interface StateFeatures {
  readonly state: SwarmState;
  readonly tickets: SwarmTickets;
  readonly changes: SwarmChanges;
  readonly clients: SwarmClients;
  readonly apps: SwarmApps;
  readonly app: <Module extends AppModule>(name: string) => SwarmApp<Module>;
}

/** Creates all features on one channel. */
export function createStateFeatures(parts: TicketParts): StateFeatures {
  const state = new SwarmState(parts.channel);
  return {
    state,
    tickets: new SwarmTickets(parts),
    changes: new SwarmChanges(parts),
    clients: new SwarmClients(parts),
    apps: new SwarmApps(parts),
    app: (name) => createApp(parts, state, name),
  };
}
