import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const MIGRATION = 'node/migration/migration';
const SERVED_CALLS = 'node/api/served-calls';
const UNREADY = 'node/member/unready';

/** @type {readonly [name: string, rule: string, spec: string, change: [string, string, string]][]} */
const ROWS = [
  [
    'migration-counts-forged-approvals',
    'A member verifies each approval of a migration before it counts it.',
    MIGRATION,
    [MIGRATION, ' && verify(publicKey, operationBytes(swarmId, upgrade), signature)', ''],
  ],
  [
    'migration-without-quorum',
    'A member submits the upgrades only with the approvals of a quorum.',
    MIGRATION,
    [MIGRATION, '!committee.isQuorum(approvals.keys())', 'approvals.size === 0'],
  ],
  [
    'migration-ignores-rollout',
    'A quorum waits for a running member of an older release.',
    MIGRATION,
    [MIGRATION, 'monotonicMs() - Math.max(...this.joinedMs.values()) < ROLLOUT_WAIT_MS', 'false'],
  ],
  [
    'migration-blocked-by-liar',
    'One member cannot delay a migration for more than a minute.',
    MIGRATION,
    [MIGRATION, 'monotonicMs() - Math.max(...this.joinedMs.values()) < ROLLOUT_WAIT_MS', 'true'],
  ],
  [
    'migration-waits-in-each-round',
    'A new round does not restart the wait for members of an older release.',
    MIGRATION,
    [MIGRATION, 'this.joinedMs.getOrInsert(', 'this.joinedMs.set('],
  ],
  [
    'migration-reuses-nonces',
    "The upgrades continue from the members' last nonce.",
    MIGRATION,
    [MIGRATION, 'membersNonce + 1 + index', '1 + index'],
  ],
  [
    'calls-served-in-old-epoch',
    'A member serves no call under a protocol that it does not serve.',
    SERVED_CALLS,
    [SERVED_CALLS, 'migration !== undefined &&', 'migration !== undefined && name === undefined &&'],
  ],
  [
    'migration-stalls-rollout',
    'A member that waits for members of an older release is ready.',
    UNREADY,
    [UNREADY, 'member.migration?.awaitsRollout === true', 'false'],
  ],
];

/** @type {readonly Mutant[]} Mutants of the migration from a protocol that is no longer served. */
export const MIGRATION_RULES = ROWS.map(([name, rule, spec, change]) => ({
  name,
  section: '7',
  rule,
  patches: [patch(...change)],
  killers: [test(spec)],
}));
