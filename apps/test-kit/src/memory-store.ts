import { STALE_FENCE, type StoredGrant, type StoredOutcome, type TicketStore } from '@concordat/client';
import { KEY_TAKEN, Turns } from '@concordat/client/internal';

/** Returns a ticket store in memory. Like `fileStore`, it does not roll an effect back. */
export function memoryStore(): TicketStore {
  const records = new Map<string, StoredOutcome | 'begun' | 'running'>();
  const fences = new Map<string, number>();
  const markers = new Map<string, string>();
  const turns = new Turns<string>();

  function refusalOf({ fence, marker }: StoredGrant): StoredOutcome | undefined {
    if (fence !== undefined) {
      if ((fences.get(fence.resource) ?? 0) > fence.value) return STALE_FENCE;
      fences.set(fence.resource, fence.value);
    }
    return marker && markers.getOrInsertComputed(marker.name, () => marker.text) !== marker.text
      ? KEY_TAKEN
      : undefined;
  }

  async function run(grant: StoredGrant, work: () => Promise<StoredOutcome>): Promise<StoredOutcome | 'begun'> {
    const earlier = records.get(grant.ticket);
    if (earlier !== undefined && earlier !== 'running') return earlier;
    let outcome: StoredOutcome | 'begun' = 'begun';
    records.set(grant.ticket, 'running');
    try {
      outcome = refusalOf(grant) ?? (await work());
      return outcome;
    } finally {
      records.set(grant.ticket, outcome);
    }
  }

  return {
    id: 'test-swarm',
    rollsBack: false,
    markers: {
      read: (name) => Promise.resolve(markers.get(name)),
      add: ({ name, text }) => Promise.resolve(markers.getOrInsertComputed(name, () => text)),
    },
    inspect: ({ ticket }) => Promise.resolve(records.get(ticket)),
    once: (grant, work, signal) => turns.run(grant.ticket, () => run(grant, () => work(undefined)), signal),
  };
}
