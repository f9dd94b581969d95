import { patch, test } from './build.mjs';

/** @import { Mutant, Patch } from '../types' */

const OF_REPLICA = {
  window: 'a vote must be inside the window',
  'logged-batch': 'a batch must be logged before a vote for it',
  leader: 'only the leader may send a PRE-PREPARE',
  proposal: "a vote must be for the leader's proposal in its view",
  prepared: 'a COMMIT must have a prepared certificate',
  'reported-commits': 'a VIEW-CHANGE must report every COMMIT after its checkpoint',
  'logged-lock': "the lock on a block's grandparent must be logged before a vote for the block",
  'equal-votes': 'a certificate must consist of equal votes from distinct members',
  'executed-batch': 'an executed batch must be the one that its certificate names',
  'epoch-end': 'execution must stop at the end of the epoch',
  'newer-state': 'a transferred state must be newer than the executed state',
  'view-order': 'a member must not return to an old view',
  'checkpoint-order': 'the stable checkpoint must not move back',
};
const OF_HOST = {
  'signed-state': 'a state must be logged before its CHECKPOINT',
  reservation: 'a view must be reserved before its PROPOSAL',
  'logged-state': 'a state must be logged before older decisions are deleted',
  'logged-checkpoint': 'a checkpoint must be logged before older votes are deleted',
  'log-base': 'a new log file must start with a state that replaces the deleted files',
  'flushed-decisions': 'all decisions must be flushed before a new log file starts',
};
const RULES = { ...OF_REPLICA, ...OF_HOST };

/**
 * Returns a patch that disables assertions. Another mutant needs it if an assertion would stop the member before the
 * simulator's checkers can see the bug.
 *
 * @param {readonly (keyof typeof RULES)[]} names @returns {Patch}
 */
export const unasserted = (...names) =>
  patch(
    'protocol/messages/rejection',
    'if (!condition) throw',
    `if (!condition && !${JSON.stringify(names.map((name) => RULES[name]))}.includes(what)) throw`,
  );

/** One mutant for each assertion of Spec §6.6. @type {readonly Mutant[]} */
export const INVARIANTS = Object.entries(RULES).map(([name, rule]) => ({
  name: `${name}-not-asserted`,
  section: '6.6',
  rule: `A member asserts that ${rule}.`,
  patches: [unasserted(/** @type {keyof typeof RULES} */ (name))],
  killers: [test(name in OF_HOST ? 'host/stable' : 'consensus/invariants')],
}));
