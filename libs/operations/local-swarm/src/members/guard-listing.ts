import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { EpochFollower } from '@concordat/client/internal';
import { GUARD_ROLES, type GuardRole } from '@concordat/guards';
import { equalBytes, supports, toBase64Url, type EpochTable, type TableGuard } from '@concordat/protocol';
import { messageOf, primitivesOf } from '@concordat/tooling';
import { tableGuardIn } from '../folder/guard-credentials';
import { guardFolderIn } from '../folder/state-folder';
import { LocalOperators, type LocalAccess } from './local-operators';
import { memberApi } from './member-api';

const STEP_MS = 500;

/** The options of `GuardListing`. */
export interface GuardListingOptions extends Omit<LocalAccess, 'url'> {
  /** Returns the address of a member that takes part in decisions. */
  readonly url: () => string;
  /** Called when a guard could not be added to the member table. */
  readonly onFailed: (role: GuardRole, reason: string) => void;
}

/** Returns true if no table lists the guard's key. A key that only earlier tables list must stay dismissed. */
export const isNewGuard = (guard: TableGuard, tables: readonly Pick<EpochTable, 'guards'>[]): boolean =>
  !tables.some(({ guards = [] }) => guards.some(({ publicKey }) => equalBytes(publicKey, guard.publicKey)));

/**
 * Adds the guards of a local swarm to its member table, so that they keep working when the operators or their threshold
 * change. A guard is missing from the table after an upgrade to protocol 3, and after its damaged key was replaced.
 */
export class GuardListing {
  private readonly follower: EpochFollower;

  constructor(private readonly options: GuardListingOptions) {
    const {
      state: { genesis },
      url,
      token,
    } = options;
    this.follower = new EpochFollower({
      genesis,
      primitives: primitivesOf(genesis),
      ask: (after) => memberApi(url(), token).call('list_epochs', { after }),
      monotonicMs: () => performance.now(),
      onEpoch: () => undefined,
      // `MemberWatch` reports a member that does not respond.
      onFailed: () => undefined,
    });
  }

  /** True once the swarm is known to follow a protocol that lists guards in the member table. */
  get isSupported(): boolean {
    return supports(this.follower.epochs.newest.table, 'tableGuards');
  }

  /** Adds the missing guards, if the swarm follows protocol 3. Never rejects. */
  async update(): Promise<void> {
    await this.follower.catchUp();
    if (!this.isSupported) return;
    const { onFailed } = this.options;
    await Promise.all(
      GUARD_ROLES.map((role) => this.add(role).catch((thrown: unknown) => onFailed(role, messageOf(thrown)))),
    );
  }

  /** Repeats `update` until the swarm follows protocol 3, or `signal` aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    while (!this.isSupported) {
      await pause(STEP_MS, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      await this.update();
    }
  }

  private async add(role: GuardRole): Promise<void> {
    const { state, url, token } = this.options;
    const { all, newest } = this.follower.epochs;
    const guard = tableGuardIn(guardFolderIn(dirname(state.genesisFile), role), role, newest.table.signatureScheme);
    const tables = all.map(({ table }) => table);
    if (!isNewGuard(guard, tables)) return;
    const { nodeId, publicKey, until } = guard;
    const operators = new LocalOperators({ state, url: url(), token }, newest.table);
    await operators.approve({ kind: 'appoint', node_id: nodeId, role, public_key: toBase64Url(publicKey), until });
  }
}
