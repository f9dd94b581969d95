import { isRead, type StateChange } from '@concordat/shared-state';
import { SwarmApps } from '../apps/swarm-apps';
import { SwarmClients } from '../clients/swarm-clients';
import type { Channel } from '../state/channel';
import { SwarmState } from '../state/swarm-state';
import { SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketParts } from '../tickets/ticket-parts';

/** A function that makes one write to the keys, the tickets, the clients or the applications. */
export type StateCall = (swarm: {
  readonly state: SwarmState;
  readonly tickets: SwarmTickets;
  readonly clients: SwarmClients;
  readonly apps: SwarmApps;
}) => Promise<unknown>;

/** Runs a call until its first write, and resolves with that write as a change. The write is not sent. */
export function captureWrite(parts: TicketParts, call: StateCall): Promise<StateChange> {
  const real = parts.channel;
  return new Promise((resolve, reject) => {
    const channel: Channel = {
      id: real.id,
      members: real.members,
      verifyChanges: (...args) => real.verifyChanges(...args),
      execute(request, limits) {
        if (isRead(request)) return real.execute(request, limits);
        resolve({ kind: 'state', request: request as StateChange['request'] });
        return Promise.reject(new TypeError('the write was turned into a change, and was not sent'));
      },
    };
    const captured = { ...parts, channel };
    call({
      state: new SwarmState(channel),
      tickets: new SwarmTickets(captured),
      clients: new SwarmClients(captured),
      apps: new SwarmApps(channel),
    }).then(() => reject(new TypeError('the call made no write')), reject);
  });
}
