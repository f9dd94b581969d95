import { readFileSync } from 'node:fs';
import { fileJson, isBlsRefusal, JsonFileError, readBlsKeys } from '@concordat/crypto';
import { isMissing } from '@concordat/files';
import { EpochTableError, errorMessage, type Genesis, genesisFromJson, needsBlsKeys } from '@concordat/protocol';
import { type SettingProblem } from './settings';

/** Follows the report that there is no genesis file. */
export const GENESIS_ADVICE = ' (`concordat setup provision` creates the genesis and the keys)';

function whyNoGenesis(path: string, error: unknown): string {
  if (error instanceof JsonFileError) return `${error.message}: ${path}`;
  if (error instanceof EpochTableError) return `is invalid: ${error.message} (${path})`;
  // Any other error is a file system error.
  return `cannot be read: ${errorMessage(error)}${isMissing(error) ? GENESIS_ADVICE : ''}`;
}

/**
 * Reads the file that GENESIS_FILE names. If the file is invalid, appends to `problems` and returns undefined. Invalid
 * content never causes an exception.
 */
export function readGenesis(path: string, problems: SettingProblem[]): Genesis | undefined {
  try {
    const genesis = genesisFromJson(fileJson(readFileSync(path)));
    const keys = needsBlsKeys(genesis.table) ? readBlsKeys(genesis.table.members) : undefined;
    if (keys === undefined || !isBlsRefusal(keys)) return genesis;
    problems.push({ key: 'GENESIS_FILE', message: `is invalid: ${keys.reason} (${path})` });
    return undefined;
  } catch (error) {
    problems.push({ key: 'GENESIS_FILE', message: whyNoGenesis(path, error) });
    return undefined;
  }
}
