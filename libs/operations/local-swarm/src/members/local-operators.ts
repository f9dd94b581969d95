import { dirname } from 'node:path';
import { connect, StateError } from '@concordat/client';
import { genesisToJson, operatorThresholdOf, type EpochTable, type TableChange } from '@concordat/protocol';
import { CliError, EXIT, fetchEpochs, messageOf, usageError } from '@concordat/tooling';
import { operatorKeyFiles } from '../folder/operator-keys';
import { type SwarmState } from '../folder/state-folder';
import { memberApi } from './member-api';

const CHANGE_TIMEOUT_MS = 30_000;

/** A local swarm, and the member to which requests are sent. */
export interface LocalAccess {
  readonly state: Pick<SwarmState, 'genesis' | 'genesisFile'>;
  readonly url: string;
  /** The bearer token, if the members require one. */
  readonly token: string | undefined;
}

/** An applied change, whose epoch may not have begun. */
export interface LocalChange {
  readonly id: string;
  readonly revision: number;
  readonly effective_epoch: number;
  readonly first_sequence: number;
  /** The members' warning about the quorum after the change. */
  readonly warning?: string;
}

/** Changes the member table of a local swarm with the operator keys in its directory. Each key gives one approval. */
export class LocalOperators {
  /** The keys of the current operators. */
  readonly keyFiles: readonly string[];

  /** Throws a CliError if the directory has fewer keys of the table's operators than the threshold. */
  constructor(
    private readonly access: LocalAccess,
    table: EpochTable,
  ) {
    const folder = dirname(access.state.genesisFile);
    const threshold = operatorThresholdOf(table);
    this.keyFiles = operatorKeyFiles(folder, table);
    if (this.keyFiles.length < threshold)
      throw usageError(
        `the operator threshold is ${threshold}, but ${folder} contains the keys of ${this.keyFiles.length} of the current operators: put more of their keys there, named operator-NAME.json.`,
      );
  }

  /** Returns the operators of the swarm's current epoch. Rejects with a CliError on failure. */
  static async of(access: LocalAccess): Promise<LocalOperators> {
    const { genesis } = access.state;
    const { newest } = await fetchEpochs(memberApi(access.url, access.token), genesis);
    return new LocalOperators(access, newest.table);
  }

  /** Approves a change with one key after another until it is applied. Rejects with a CliError on failure. */
  async approve(change: TableChange): Promise<LocalChange> {
    const { state, url: servers, token = '' } = this.access;
    for (const keyFile of this.keyFiles) {
      const client = await connect({
        servers,
        genesis: genesisToJson(state.genesis),
        keyFile,
        ...(token === '' ? {} : { token }),
      });
      try {
        const outcome = await client.changes.approve(change, { timeoutMs: CHANGE_TIMEOUT_MS });
        if (outcome.status === 'pending') continue;
        const { status: _, result, ...applied } = outcome;
        return { ...applied, ...(result as Pick<LocalChange, 'effective_epoch' | 'first_sequence'>) };
      } catch (thrown) {
        const code = thrown instanceof StateError ? thrown.code : 'NOT_EFFECTIVE';
        throw new CliError(EXIT.no, code, `the "${change.kind}" request failed: ${messageOf(thrown)}.`, {
          cause: thrown,
        });
      } finally {
        await client.close();
      }
    }
    throw new CliError(EXIT.no, 'NOT_EFFECTIVE', `the "${change.kind}" request is still pending: try again.`);
  }
}
