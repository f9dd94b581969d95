import { execFile } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ensuredPython } from '../../src/testing/ensured';
import { LocalUp } from '../../src/testing/local-up';
import { GENEROUS_TIMEOUTS } from '../../src/testing/timeouts';
import { programOf, type Release, rootOf } from '../builds';
import type { Check } from './checks';

const PROGRAM_MS = 120_000;

/** Runs both programs with the clients of a checkout, and returns the JSON text of each call's result. */
async function resultsOf(client: string, cwd: string, kind: string): Promise<Map<string, string>> {
  const results = new Map<string, string>();
  for (const [extension, command] of Object.entries({ mjs: process.execPath, py: ensuredPython().command })) {
    const args = [join(__dirname, `../programs/protected-calls.${extension}`), client, `${kind}_${extension}`];
    const { stdout } = await promisify(execFile)(command, args, { cwd, timeout: PROGRAM_MS });
    for (const [call, result] of Object.entries(JSON.parse(stdout) as object))
      results.set(`${extension}: ${call}`, JSON.stringify(result));
  }
  return results;
}

/**
 * Makes the same calls with the release's clients and those of the checkout `client`. Both use the release's swarm.
 * A check's name contains the new
 * result, so that a listed difference allows no other result.
 */
export async function compareCalls(release: Release, client: string): Promise<Check[]> {
  const cwd = mkdtempSync(join(tmpdir(), 'calls-'));
  const env = { ...process.env, ...GENEROUS_TIMEOUTS };
  const launch = { command: process.execPath, args: [programOf(release, 'cli')], env };
  const up = await LocalUp.launch(launch, join(cwd, '.concordat/local'), ['--no-guards', '--nodes', '1']);
  try {
    const released = await resultsOf(rootOf(release), cwd, 'released');
    return Array.from(await resultsOf(client, cwd, 'current'), ([call, result]) => ({
      name: `${call} gives ${result}`,
      failure: result === released.get(call) ? undefined : `the release gives ${String(released.get(call))}`,
    }));
  } finally {
    await up.stop();
  }
}
