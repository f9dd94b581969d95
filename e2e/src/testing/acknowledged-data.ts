import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Ticket } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { genesisFromJson, swarmId } from '@concordat/protocol';
import { json } from './recordings';

export type StoreName = 'file' | 'postgres' | 'postgres-without-transaction';

/** An effect that has run, and whose result is in a store. */
export interface Payment {
  readonly store: StoreName;
  readonly ticket: Ticket;
}

/** What a release's members and stores acknowledged. `releases/record/agents.mjs` writes this data. */
export interface AcknowledgedData {
  /** When the members were killed. Absent if nothing in the recording expires soon. */
  readonly time?: string;
  readonly swarm_id: string;
  readonly decisions: readonly { readonly id: string; readonly value: unknown }[];
  /** Each key `name/stored` was also the target of a `create` that failed. */
  readonly entries: readonly { readonly key: string; readonly value: string; readonly revision: number }[];
  /** Each lease holds the lock `name`, and the key `name/leased`. */
  readonly locks: readonly { readonly name: string; readonly lease: number; readonly fence: number }[];
  readonly paid: readonly Payment[];
  /** The members were killed during these effects, so their tickets are still `started`. */
  readonly unreported: readonly Payment[];
  /** These tickets wait for the operator's vote. */
  readonly open: readonly Ticket[];
  readonly rejected?: readonly Ticket[];
}

/** Reads what the recording in `folder` must contain. A stopped swarm lists it in two other files. */
export function acknowledgedIn(folder: string): AcknowledgedData {
  const file = (name: string): string => join(folder, name);
  if (existsSync(file('acknowledged.json'))) return json(file('acknowledged.json')) as AcknowledgedData;
  const state = existsSync(file('state.json')) ? json(file('state.json')) : { entries: [], tickets: [] };
  const { entries, tickets } = state as Pick<AcknowledgedData, 'entries'> & { readonly tickets: readonly Ticket[] };
  return {
    swarm_id: swarmId(nativeHash, genesisFromJson(json(file('genesis.json')))),
    decisions: json(file('decisions.json')) as AcknowledgedData['decisions'],
    entries,
    locks: [],
    paid: tickets.filter(({ state }) => state === 'done').map((ticket) => ({ store: 'file', ticket })),
    unreported: [],
    open: [],
    rejected: tickets.filter(({ state }) => state === 'refused'),
  };
}
