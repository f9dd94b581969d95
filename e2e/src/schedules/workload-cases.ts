import { MIXABLE_WORKLOADS, WORKLOADS } from '@concordat/simulator';
import type { EventField } from './report';

/** The options of `concordat lab simulate` that enable a workload, and the field of the report with its events. */
export interface WorkloadCase {
  readonly field: EventField;
  readonly flags: readonly string[];
}

/** Each writing workload runs alone. Readers need both keys and tickets to reach all their events. */
export const SINGLE_WORKLOADS: readonly WorkloadCase[] = WORKLOADS.map(({ flag, field, writes }) => ({
  field,
  flags: writes ? [flag] : [flag, '--shared-state', '--tickets'],
}));

/** All mixable workloads in one schedule. */
export const MIX: WorkloadCase = { field: 'mixed', flags: MIXABLE_WORKLOADS.map(({ flag }) => flag) };
