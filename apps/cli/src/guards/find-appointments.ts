import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { signedAppointment, type SignedAppointment } from '@concordat/guards';
import { unlessThrown } from '@concordat/protocol';
import { validated } from '@concordat/protocol/checks';
import { messageOf, readJson, usageError } from '@concordat/tooling';
import { apiAt } from '../member-api';
import { type Session } from '../session';

const HEALTH_TIMEOUT_MS = 3_000;

/** Reads an appointment without verifying it. Throws a CliError on failure. */
export function readAppointment(file: string): SignedAppointment {
  const json = readJson(file, 'appointment');
  try {
    return validated(signedAppointment, json);
  } catch (thrown) {
    throw usageError(`${file} is not an appointment: ${messageOf(thrown)}.`, { cause: thrown });
  }
}

/** The search is optional, so it skips a file or directory that cannot be read. */
const orNone = <T>(read: () => T[]): T[] => unlessThrown(read) ?? [];

/** Reads the files that `up` and `setup provision` write. `setup provision` puts the genesis next to each identity's nkey. */
function inFiles(genesisFile: string): SignedAppointment[] {
  const folder = dirname(genesisFile);
  const parent = join(folder, '..');
  const roots = [folder, join(folder, 'guards'), ...(existsSync(join(folder, 'nats.nk')) ? [parent] : [])];
  return roots
    .flatMap((root) => orNone(() => readdirSync(root).map((name) => join(root, name, 'appointment.json'))))
    .flatMap((file) => orNone(() => [readAppointment(file)]));
}

/** Returns the unverified appointments of the guards whose addresses are known, and those near the genesis. */
export async function findAppointments(genesisFile: string, session: Session): Promise<SignedAppointment[]> {
  const urls = [...session.target.urlsOf('orchestrator'), ...session.target.urlsOf('memory-logger')];
  const answers = await Promise.allSettled(
    urls.map(async (url) => {
      const health = await apiAt(url, session).call('get_guard_health', {}, { timeoutMs: HEALTH_TIMEOUT_MS });
      return validated(signedAppointment, health.appointment);
    }),
  );
  return [...answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : [])), ...inFiles(genesisFile)];
}
