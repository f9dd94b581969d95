import type { Random } from '../random';
import type { Cluster } from '../world/cluster';
import { holdersIn, type Facts } from './facts';
import type { Approving, Keyring, Position, Withdrawing } from './keyring';
import type { Outbox } from './outbox';

/** What the honest and the hostile operators of a schedule share. */
export interface Stage {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly keyring: Keyring;
  readonly outbox: Outbox;
  /** The keys of the hostile operators, including the removed ones. */
  readonly hostile: readonly string[];
  /** The number of honest operators in the genesis. Their number never falls below it. */
  readonly honestMin: number;
  /** The kinds of tickets that operators halt. They also set the policy of the first kind. */
  readonly kinds: readonly [string, string];
  /** Everything that honest keys have signed. The hostile operators can submit it at any time. */
  readonly overheard: (Approving | Withdrawing | Uint8Array)[];
  /** Returns the facts after the last executed sequence. */
  readonly facts: () => Facts;
  /** Returns the position of a random correct node, which may be lagging. */
  readonly position: () => Position;
}

/** A lifetime of approvals that no simulated run reaches. */
export const LONG_LIFE_MS = 3_600_000;

/** Returns the names and keys of the current operators that are honest, or of those that are hostile. */
export const operatorsOf = ({ facts, hostile }: Stage, side: 'honest' | 'hostile'): { name: string; key: string }[] =>
  holdersIn(facts(), 'operator').filter(({ key }) => hostile.includes(key) === (side === 'hostile'));

/** Signs an approval now. */
export const approvalBy = (stage: Stage, key: string, change: Approving['change'], lifeMs = LONG_LIFE_MS): Approving =>
  stage.keyring.approval(key, change, stage.position(), Math.floor(stage.cluster.queue.now) + lifeMs);
