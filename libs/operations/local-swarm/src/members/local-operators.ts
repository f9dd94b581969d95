import { dirname } from 'node:path';
import { connect, StateError } from '@concordat/client';
import { genesisToJson, operatorThresholdOf, type EpochTable, type TableChange } from '@concordat/protocol';
import {
  ChangeRequester,
  CliError,
  EXIT,
  fetchEpochs,
  messageOf,
  usageError,
  type RequestedChange,
} from '@concordat/tooling';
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

/** Changes the member table of a local swarm with the operator keys in its directory. Each key gives one approval. */
export class LocalOperators {
  /** Signs with the first key. That is enough only if `threshold` is 1. */
  readonly requester: ChangeRequester;
  readonly threshold: number;
  /** The members' warning about the quorum after the last change, if they had one. */
  warning: string | undefined;
  private readonly keyFiles: readonly string[];

  /** Throws a CliError if the directory has fewer keys of the table's operators than the threshold. */
  constructor(
    private readonly access: LocalAccess,
    table: EpochTable,
  ) {
    const { state, url, token } = access;
    const folder = dirname(state.genesisFile);
    this.threshold = operatorThresholdOf(table);
    this.keyFiles = operatorKeyFiles(folder, table);
    const [operatorKey] = this.keyFiles;
    if (operatorKey === undefined || this.keyFiles.length < this.threshold)
      throw usageError(
        `the operator threshold is ${this.threshold}, but ${folder} contains the keys of ${this.keyFiles.length} of the current operators: put more of their keys there, named operator-NAME.json.`,
      );
    const settings = {
      genesis: state.genesisFile,
      operatorKey,
      memberKey: [],
      wait: true,
      timeoutMs: CHANGE_TIMEOUT_MS,
    };
    this.requester = new ChangeRequester(memberApi(url, token), settings);
  }

  /** Returns the operators of the swarm's current epoch. Rejects with a CliError on failure. */
  static async of(access: LocalAccess): Promise<LocalOperators> {
    const { genesis } = access.state;
    const { newest } = await fetchEpochs(memberApi(access.url, access.token), genesis);
    return new LocalOperators(access, newest.table);
  }

  /** Changes a member, in any protocol. Resolves with the first epoch that has the change, which may not have begun. */
  changeMember(requested: RequestedChange): Promise<number> {
    return this.requester.submit({
      build: () => requested,
      approve: () => this.approve(requested),
      awaitRequest: async (sent) => {
        const { status, effective_epoch: epoch = 0, warning } = await sent;
        this.warning = warning;
        if (status === 'effective') return epoch;
        throw notEffective(requested.kind, status);
      },
    });
  }

  /** Approves a change with one key after another until it is applied. Needs protocol 3. Resolves like `changeMember`. */
  async approve(change: TableChange): Promise<number> {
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
        this.warning = outcome.warning;
        if (outcome.status === 'applied') return (outcome.result as { effective_epoch: number }).effective_epoch;
      } catch (thrown) {
        const code = thrown instanceof StateError ? thrown.code : 'NOT_EFFECTIVE';
        throw new CliError(EXIT.no, code, `the "${change.kind}" request failed: ${messageOf(thrown)}.`, {
          cause: thrown,
        });
      } finally {
        await client.close();
      }
    }
    throw notEffective(change.kind, 'pending');
  }
}

const notEffective = (kind: string, status: string): CliError =>
  new CliError(
    EXIT.no,
    'NOT_EFFECTIVE',
    `the "${kind}" request has the status "${status}", and has not taken effect: try again.`,
  );
