import { AppTraffic } from '../applications/app-traffic';
import { APP_EVENTS, type AppEvent } from '../applications/reach';
import { ClientLog } from '../clients/client-log';
import { ClientTraffic } from '../clients/client-traffic';
import { clientOptions } from '../clients/draws';
import { CLIENT_EVENTS, type ClientEvent } from '../clients/reach';
import { operatorOptions } from '../operators/draws';
import { OperatorLog } from '../operators/operator-log';
import { OperatorTraffic } from '../operators/operator-traffic';
import { OPERATOR_EVENTS, type OperatorEvent } from '../operators/reach';
import { PasskeyTraffic } from '../passkeys/passkey-traffic';
import { PASSKEY_EVENTS, type PasskeyEvent } from '../passkeys/reach';
import { readOptions } from '../reads/draws';
import { noReads, type ReadCounts } from '../reads/reach';
import { ReadLog } from '../reads/read-log';
import { ReadTraffic } from '../reads/read-traffic';
import type { OptionsDraw, ScheduleOptions } from '../schedules/schedule';
import { stateOptions } from '../state/draws';
import { stateSweptOf } from '../state/reach';
import { StateLog } from '../state/state-log';
import { StateTraffic } from '../state/state-traffic';
import { ticketOptions } from '../tickets/draws';
import { TICKET_EVENTS, type TicketEvent } from '../tickets/reach';
import { TicketLog } from '../tickets/ticket-log';
import { TicketTraffic } from '../tickets/ticket-traffic';
import type { Checker } from '../watch';
import { countReached } from './reach';
import type { Traffic, TrafficParts } from './traffic';

/** Everything that schedules, reports and the command line need to know about a workload. */
export interface WorkloadEntry {
  /** The field of a schedule's result and of a sweep's result. */
  readonly name: string;
  /** The schedule option that enables the workload. It is `flag` in camel case. */
  readonly option: keyof ScheduleOptions;
  readonly flag: string;
  readonly help: string;
  /** The field of the JSON report, and the unit of its counts. */
  readonly field: string;
  readonly unit: string;
  readonly writes: boolean;
  /** Separates the workload's random numbers from all others of the same seed. */
  readonly salt: number;
  /** Draws the options of a schedule that is not mixed. */
  readonly drawOptions: OptionsDraw;
  /** Creates the listener that the cluster notifies, and that `createTraffic` receives. */
  createLog(nowMs: () => number): Checker;
  createTraffic(parts: TrafficParts, log: Checker): Traffic;
  /** Converts the outcome of one run to counts that can be summed. Returns zeros without an outcome. */
  count(outcome?: unknown): object;
}

/** The workloads that can run in a schedule, in any combination that has a writer. */
export const MIXABLE_WORKLOADS = [
  {
    name: 'state',
    option: 'sharedState',
    flag: '--shared-state',
    help: 'add clients that use keys, leases and locks, and check their histories',
    field: 'shared_state',
    unit: 'count',
    writes: true,
    salt: 0x57a7e,
    drawOptions: stateOptions,
    createLog: () => new StateLog(),
    createTraffic: (parts: TrafficParts, log: StateLog) => new StateTraffic(parts, log),
    count: stateSweptOf,
  },
  {
    name: 'tickets',
    option: 'tickets',
    flag: '--tickets',
    help: 'add f Byzantine members, and clients that request, approve and execute tickets',
    field: 'tickets',
    unit: 'schedules',
    writes: true,
    salt: 0x71c4e7,
    drawOptions: ticketOptions,
    createLog: (nowMs: () => number) => new TicketLog(nowMs),
    createTraffic: (parts: TrafficParts, log: TicketLog) => new TicketTraffic(parts, log),
    count: (reached?: readonly TicketEvent[]) => countReached(TICKET_EVENTS, reached),
  },
  {
    name: 'operators',
    option: 'operators',
    flag: '--operators',
    help: 'add f Byzantine members, and honest and hostile operators that act under a threshold',
    field: 'operators',
    unit: 'schedules',
    writes: true,
    salt: 0x09e7a,
    drawOptions: operatorOptions,
    createLog: () => new OperatorLog(),
    createTraffic: (parts: TrafficParts, log: OperatorLog) => new OperatorTraffic(parts, log),
    count: (reached?: readonly OperatorEvent[]) => countReached(OPERATOR_EVENTS, reached),
  },
  {
    name: 'admittedClients',
    option: 'admittedClients',
    flag: '--admitted-clients',
    help: 'add f Byzantine members, and parties that admit and revoke clients with roles and quotas',
    field: 'admitted_clients',
    unit: 'schedules',
    writes: true,
    salt: 0xc11e7,
    drawOptions: clientOptions,
    createLog: () => new ClientLog(),
    createTraffic: (parts: TrafficParts, log: ClientLog) => new ClientTraffic(parts, log),
    count: (reached?: readonly ClientEvent[]) => countReached(CLIENT_EVENTS, reached),
  },
  {
    name: 'applications',
    option: 'applications',
    flag: '--applications',
    help: 'add f Byzantine members, and agents that call an application while it is deployed, upgraded and removed',
    field: 'applications',
    unit: 'schedules',
    writes: true,
    salt: 0xb0a2d,
    drawOptions: readOptions,
    createLog: () => new ClientLog(),
    createTraffic: (parts: TrafficParts, log: ClientLog) => new AppTraffic(parts, log),
    count: (reached?: readonly AppEvent[]) => countReached(APP_EVENTS, reached),
  },
  {
    name: 'reads',
    option: 'unorderedReads',
    flag: '--unordered-reads',
    help: 'add unordered reads of what the other workloads write, and f members that attack them; alone, it implies --shared-state',
    field: 'unordered_reads',
    unit: 'times',
    writes: false,
    salt: 0x4ead5,
    drawOptions: readOptions,
    createLog: () => new ReadLog(),
    createTraffic: (parts: TrafficParts, log: ReadLog) => new ReadTraffic(parts, log),
    count: (counts: ReadCounts = noReads()) => counts,
  },
] as const satisfies readonly WorkloadEntry[];

/** All workloads. Passkeys run alone, because the models of tickets and clients assume one key file per approver. */
export const WORKLOADS = [
  ...MIXABLE_WORKLOADS,
  {
    name: 'passkeys',
    option: 'passkeys',
    flag: '--passkeys',
    help: 'add f Byzantine members, and approvers with passkeys and several keys; it excludes the other workloads',
    field: 'passkeys',
    unit: 'schedules',
    writes: true,
    salt: 0x9a55e,
    drawOptions: readOptions,
    createLog: () => new ReadLog(),
    createTraffic: (parts: TrafficParts, log: ReadLog) => new PasskeyTraffic(parts, log),
    count: (reached?: readonly PasskeyEvent[]) => countReached(PASSKEY_EVENTS, reached),
  },
] as const satisfies readonly WorkloadEntry[];

type Listed = (typeof WORKLOADS)[number];

/** The optional workloads that clients run in addition to plain proposals. */
export type Clients = Partial<Pick<ScheduleOptions, Listed['option']>>;
/** The traffic of each workload of a run. */
export type Running = { readonly [Each in Listed as Each['name']]?: ReturnType<Each['createTraffic']> };
/** What each workload of a run has reached. */
export type WorkloadOutcomes = { readonly [Name in keyof Running]: NonNullable<Running[Name]>['outcome'] };
/** The counts of all workloads, by name or by the field of the JSON report. */
export type WorkloadCounts<Key extends 'name' | 'field' = 'name'> = {
  readonly [Each in Listed as Each[Key]]: ReturnType<Each['count']>;
};

/** Lets the workloads of a run use each other. */
export function connect({ state, tickets, operators, admittedClients, applications, reads }: Running): void {
  if (reads !== undefined)
    for (const writer of [state, tickets, operators, admittedClients, applications]) writer?.addReads(reads.access);
  if (operators !== undefined)
    for (const governed of [state, tickets, admittedClients, applications]) governed?.addOperators(operators);
  if (applications !== undefined) state?.addApplications(applications.checker);
}

/** Returns the enabled workloads. */
export const workloadsOf = (clients: Clients): Listed[] => WORKLOADS.filter(({ option }) => clients[option] === true);

/** Returns true if several workloads write to the state. */
export const isMixed = (clients: Clients): boolean => workloadsOf(clients).filter(({ writes }) => writes).length > 1;

/** Adds the shared state to workloads that only read, because they would find nothing. */
export function withWriter<Options extends Clients>(options: Options): Options {
  const enabled = workloadsOf(options);
  return enabled.length === 0 || enabled.some(({ writes }) => writes) ? options : { ...options, sharedState: true };
}
