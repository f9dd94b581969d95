import { type Meters } from './meters';

/** Why the bus dropped a message instead of sending it. */
const BUS_DROP_REASONS = ['disconnected', 'overflow'] as const;
export type BusDropReason = (typeof BUS_DROP_REASONS)[number];

/** The connection status and counters that a bus exposes. */
export interface MeteredBus {
  status(): string;
  stats(): { readonly droppedDisconnected: number; readonly droppedOverflow: number; readonly reconnects: number };
}

/**
 * Creates the metrics of a process's connection to the broker. After a call of `follow(bus)`, the values are read from
 * the bus before each scrape.
 */
export function createBusMetrics({
  gauge,
  counter,
  closed,
  sampleBeforeScrape,
}: Pick<Meters, 'gauge' | 'counter' | 'closed' | 'sampleBeforeScrape'>) {
  const connected = gauge('bus_connected', 'Whether the process is connected to the broker: 1 or 0.');
  const reconnects = counter('bus_reconnects_total', 'Reconnections to the broker after a lost connection.');
  const drops = closed<BusDropReason>(
    'bus_dropped_messages_total',
    'Messages dropped instead of being sent, by reason.',
    'reason',
    BUS_DROP_REASONS,
  );
  return {
    follow(bus: MeteredBus): void {
      sampleBeforeScrape(() => {
        const { droppedDisconnected, droppedOverflow, reconnects: sofar } = bus.stats();
        connected.set(bus.status() === 'connected' ? 1 : 0);
        drops.setTotals({ disconnected: droppedDisconnected, overflow: droppedOverflow });
        reconnects.reset();
        reconnects.inc(sofar);
      });
    },
  };
}
