import type { StateClient } from '@concordat/client/internal';
import {
  GUARD_ROLES,
  type GuardAuthority,
  listedAppointment,
  type SignedAppointment,
  validateAppointment,
} from '@concordat/guards';
import { type AppointChange, type OperatorsChange, type TableChange } from '@concordat/protocol';
import { primitivesOf, readGenesisFile, usageError } from '@concordat/tooling';
import { approveChange, type Applied, type ApprovalOptions } from '../changes/approve-change';
import { swarmOf } from '../changes/change-file';
import { type Session } from '../session';
import { currentEpochs } from './current-table';
import { findAppointments, readAppointment } from './find-appointments';

type KeepOptions = ApprovalOptions & { readonly appointment?: readonly string[] };

const raisesThreshold = ({ threshold = 1 }: OperatorsChange): boolean => threshold > 1;

/**
 * Returns the steps that record the guards whose valid signed appointments a change would end. `tables` are the member
 * tables, oldest first. A guard that the operators have dismissed or replaced is not recorded again.
 */
export function guardsToRecord(
  change: OperatorsChange,
  appointments: readonly SignedAppointment[],
  tables: readonly GuardAuthority[],
): AppointChange[] {
  const steps: AppointChange[] = [];
  const newest = tables.at(-1) ?? { operators: [] };
  for (const { key: signer, value } of appointments.toSorted((a, b) => b.value.until - a.value.until)) {
    const { node_id: name, role, public_key: key, until } = value;
    const ends = raisesThreshold(change) || change.remove?.includes(signer) === true;
    const isKnown =
      tables.some((table) => listedAppointment(table, key, 0) !== undefined) ||
      newest.guards?.some(({ nodeId }) => nodeId === name) === true;
    const listed = listedAppointment(newest, key, 0);
    const isRenewal = listed?.node_id === name && listed.role === role && listed.until < until;
    const isRepeated = steps.some((step) => step.node_id === name || step.public_key === key);
    if (ends && (!isKnown || isRenewal) && !isRepeated)
      steps.push({ kind: 'appoint', node_id: name, role, public_key: key, until });
  }
  return steps;
}

/** Extends a change of the operators, so that the guards with a signed appointment survive it, and says so. */
async function keepingGuards(
  change: OperatorsChange,
  swarm: StateClient,
  options: KeepOptions,
  session: Session,
): Promise<TableChange> {
  if (change.remove === undefined && !raisesThreshold(change)) return change;
  // Above 1, no signed appointment is valid, and all operators must arrive at the same change.
  if ((await swarm.changes.list({ timeoutMs: options.timeoutMs })).threshold > 1) return change;
  const { all, newest } = await currentEpochs(swarm, options.genesis, 0);
  const { verifySignature: verify } = primitivesOf(readGenesisFile(options.genesis));
  const basis = { ...newest.table, ...swarmOf(options.genesis), verify };
  const problemOf = (appointment: SignedAppointment): string | undefined =>
    validateAppointment(appointment, basis, Date.now());
  const given = (options.appointment ?? []).map((file) => {
    const appointment = readAppointment(file);
    const problem = problemOf(appointment);
    if (problem !== undefined)
      throw usageError(`${file} cannot be recorded: ${problem}. Use \`concordat guard appoint\`.`);
    return appointment;
  });
  const found = await findAppointments(options.genesis, session);
  const valid = [...given, ...found.filter((each) => problemOf(each) === undefined)];
  const steps = guardsToRecord(
    change,
    valid,
    all.map(({ table }) => table),
  );
  const known = [...valid.map(({ value }) => value), ...(newest.table.guards ?? [])];
  const missing = GUARD_ROLES.filter((role) => !known.some((guard) => guard.role === role));
  if (missing.length > 0)
    session.output.warning(
      `found no appointment for: ${missing.join(', ')}. If such a guard runs, appoint it again with \`concordat guard appoint\`.`,
    );
  if (steps.length === 0) return change;
  session.output.warning(
    `this change ends signed appointments, so it also records these guards in the member table: ${steps.map((step) => step.node_id).join(', ')}.`,
  );
  return { kind: 'together', changes: [...steps, change] };
}

/**
 * Approves a change of the operators together with the guards that it must record. Resolves and rejects like
 * `approveChange`.
 */
export const approveKeepingGuards = (
  build: (swarm: StateClient) => Promise<OperatorsChange>,
  options: KeepOptions,
  session: Session,
): Promise<Applied> =>
  approveChange(async (swarm) => keepingGuards(await build(swarm), swarm, options, session), options, session);
