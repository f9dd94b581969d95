import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type LogHead, logName, parseLogName, restoreEvent, restoreGapIn, RESTORES_MAX } from '@concordat/audit-log';
import { fileJson, verifierPrimitives } from '@concordat/crypto';
import { signedAppointment, type SignedAppointment, validateAppointment } from '@concordat/guards';
import { type EpochTable, isId, supports, toBase64Url } from '@concordat/protocol';
import { validated } from '@concordat/protocol/checks';
import { type GuardIdentity } from '@concordat/service';
import { type AuditLogFiles, endImport, isImported } from '@concordat/storage';
import { newestFinding } from './newest-finding';

/** The dependencies of Restores. */
export interface RestoresOptions {
  readonly identity: GuardIdentity;
  readonly files: AuditLogFiles;
  /** The logger's data directory. */
  readonly folder: string;
  readonly table: () => EpochTable;
  readonly now: () => number;
}

/** Before protocol 3, members need an appointment for the name of a restored log. This file contains it. */
const APPOINTMENT = 'restore-appointment.json';

/** The bookmark with the number of restores, for the case that the entry of the last one is damaged. */
const COUNT = 'restores';

/** Tracks how often the log was restored with a gap, and records a new gap after an import (Spec §12.7). */
export class Restores {
  private restores = 0;
  private imported = false;

  constructor(private readonly options: RestoresOptions) {}

  get count(): number {
    return this.restores;
  }

  /** The name under which the members record this log. */
  get logName(): string {
    return logName({ logger: this.options.identity.nodeId, restores: this.restores });
  }

  /** True between an import and the first comparison with the members' heads that the log passes. */
  get mayRecordGap(): boolean {
    return this.imported;
  }

  /** The appointment to submit with a head. */
  get appointment(): SignedAppointment | undefined {
    const { identity, table } = this.options;
    if (this.restores === 0 || supports(table(), 'restoredLogs')) return identity.appointment;
    return this.appointmentFor(this.logName) ?? identity.appointment;
  }

  /** Reads the number of restores from the newest gap, or from the last pruning receipt if all gaps were pruned. */
  async load(): Promise<void> {
    const { files } = this.options;
    const gap = await newestFinding(files, 0, restoreGapIn);
    const pruned = files.archive.receipts.at(-1)?.value.log ?? '';
    const logged = gap === undefined ? parseLogName(pruned).restores : parseLogName(gap.log).restores + 1;
    this.restores = Math.max(logged, files.damagedRanges.length > 0 ? Number((await files.bookmark(COUNT)) ?? 0) : 0);
    if (this.restores > 0) await files.setBookmark(String(this.restores), COUNT);
    this.imported = await isImported(files);
  }

  /** Durably records the witnessed heads that the log cannot reach. Returns the reason if that is not possible. */
  async recordGap(lost: readonly LogHead[]): Promise<string | undefined> {
    const { identity, files, folder, table, now } = this.options;
    const restores = this.restores + lost.length;
    const name = logName({ logger: identity.nodeId, restores });
    if (restores > RESTORES_MAX || !isId(name))
      return `the imported log cannot continue as ${name}: the limits are ${RESTORES_MAX} restores and 63 characters. Appoint a logger with another name`;
    if (!supports(table(), 'restoredLogs') && this.appointmentFor(name) === undefined)
      return `the imported log lacks witnessed entries. To continue it with a gap, run: concordat guard appoint --role memory-logger --node-id ${name} --public-key=${toBase64Url(identity.signer.publicKey)} --until DATE --out ${join(folder, APPOINTMENT)}`;
    for (const head of lost) files.append(restoreEvent(head), now(), true);
    await files.flush();
    await files.setBookmark(String(restores), COUNT);
    this.restores = restores;
    this.imported = false;
    return undefined;
  }

  /** Ends the permission to record a gap. Call it when the log matches the members' heads. */
  async confirm(): Promise<void> {
    if (this.imported) await endImport(this.options.files);
    this.imported = false;
  }

  /** Reads the file each time, so that an operator can supply or renew the appointment without a restart. */
  private appointmentFor(name: string): SignedAppointment | undefined {
    const { identity, folder, table, now } = this.options;
    const { verifySignature: verify } = verifierPrimitives(table().signatureScheme);
    try {
      const appointment = validated(signedAppointment, fileJson(readFileSync(join(folder, APPOINTMENT))));
      const problem = validateAppointment(appointment, { ...table(), swarmId: identity.swarmId, verify }, now());
      return problem === undefined && appointment.value.node_id === name ? appointment : undefined;
    } catch {
      // The remedy is the same for a missing file and a damaged one.
      return undefined;
    }
  }
}
