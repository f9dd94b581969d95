import type { AcrossEpochs, MissingPart } from '@concordat/client/verify';
import { type Genesis } from '@concordat/protocol';
import { cellText, CliError, commandLine, EXIT, fetchChain, type ExitCode, type HttpApi } from '@concordat/tooling';

/** The data that verification needs in addition to the genesis. */
export interface VerificationData {
  readonly across: AcrossEpochs;
  readonly swarmKey?: unknown;
}

/** The result of a verification. If `missing` is set, no error was found, but verification needs more data. */
export type VerificationResult =
  { readonly holds: true } | { readonly holds: false; readonly reason: string; readonly missing?: MissingPart };

/**
 * Verifies an item with the local data, and fetches any missing epoch chain or swarm key from a member. The member need
 * not be trusted, because its response is verified against the genesis. If data is still missing, the result names it.
 */
export async function verifyFetchingMissing<V extends VerificationResult>(
  verify: (by: VerificationData) => V,
  local: VerificationData,
  api: () => HttpApi,
  genesis: Genesis,
): Promise<V> {
  let by = local;
  const asked = new Set<MissingPart>();
  for (;;) {
    const verdict = verify(by);
    const missing = verdict.holds ? undefined : verdict.missing;
    if (missing === undefined || asked.has(missing)) return verdict;
    asked.add(missing);
    by = { ...by, ...(await fetchMissing(missing, by, api, genesis)) };
  }
}

async function fetchMissing(
  missing: MissingPart,
  { across, swarmKey }: VerificationData,
  api: () => HttpApi,
  genesis: Genesis,
): Promise<Partial<VerificationData>> {
  try {
    if (missing === 'swarm_key') return { swarmKey: swarmKey ?? (await api().call('get_swarm_key')) };
    return { across: { ...across, chain: await fetchChain(api(), genesis, across.maxEpochAge) } };
  } catch (thrown) {
    // No member responds, the member belongs to another swarm, or no address is known.
    if (thrown instanceof CliError) return {};
    throw thrown;
  }
}

/** Returns the exit code for a verification result. */
export function exitCodeFor(verdict: VerificationResult): ExitCode {
  if (verdict.holds) return EXIT.done;
  return verdict.missing === undefined ? EXIT.no : EXIT.unjudged;
}

const MISSING: Readonly<Record<MissingPart, readonly [what: string, command: string, option: string]>> = {
  epochs: ['the epoch chain', 'audit epochs --out epochs.json', '--epochs epochs.json'],
  swarm_key: ['the swarm key', 'audit swarm-key --out swarm-key.json', '--swarm-key swarm-key.json'],
};

/**
 * Explains why an item is invalid, or which data is missing to verify it. `subject` starts the sentence, so it must be
 * capitalized.
 */
export function describeRefusal(
  subject: string,
  { reason, missing }: Exclude<VerificationResult, { holds: true }>,
): string {
  if (missing === undefined) return `${subject} is invalid: ${cellText(reason)}.`;
  const [what, command, option] = MISSING[missing];
  return [
    `${subject} cannot be verified without ${what}: ${reason}.`,
    `Select a member of its swarm with --server, or export the data with \`${commandLine(...command.split(' '))}\` and then add ${option}.`,
  ].join('\n');
}
