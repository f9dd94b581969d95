import type { RuleName } from './rules';
import type { Patch, Search } from './search';
import type { Outcome, Property } from './verdict';

/** A search, and the results with which it passes. */
export interface Check extends Search {
  readonly expected: Outcome;
  /** The rules that must give the model's result in every case. The mutant of each rule must not. */
  readonly matches?: readonly RuleName[];
  /** The rules that must differ from the patched model in some case. */
  readonly differs?: readonly RuleName[];
  /** If true, a second search with LOCKSTEP must meet the same new-view cases. */
  readonly confirmsLockstep?: boolean;
}

type Configuration = Pick<Search, 'model' | 'bounds'>;

const pbft = (VIEWS: number, DIGESTS = 2): Configuration => ({ model: 'pbft', bounds: { VIEWS, DIGESTS } });
const lockstep = (VIEWS: number, DIGESTS = 2): Configuration => ({
  model: 'pbft',
  bounds: { VIEWS, DIGESTS, LOCKSTEP: 1 },
});
const hotstuff = (VIEWS: number): Configuration => ({ model: 'hotstuff', bounds: { VIEWS } });

const NEW_VIEW_RULES: readonly RuleName[] = ['planNewView', 'hasRequiredEntries'];
const HOTSTUFF_RULES: readonly RuleName[] = ['Safety.certified', 'Safety.refusalOf', 'BlockTree.decidedBy'];

function verified(name: string, configuration: Configuration): Check {
  const isPbft = configuration.model === 'pbft';
  return {
    name,
    ...configuration,
    expected: 'verified',
    matches: isPbft ? NEW_VIEW_RULES : HOTSTUFF_RULES,
    confirmsLockstep: isPbft && configuration.bounds.LOCKSTEP === undefined,
  };
}

const violates = (name: string, configuration: Configuration, only: Property): Check => ({
  name,
  ...configuration,
  only,
  expected: `violates ${only}`,
});

const patch = (file: string, find: string, replace: string): Patch => ({ file: `${file}.pml`, find, replace });

const SAME_OR_LATER_VIEW = 'voteOf(other).view >= voteOf(sender).view';
const SMALL_QUORUM = patch('swarm', 'QUORUM    3', 'QUORUM    2');

/** Lets a member send one kind of message, and then crash before the sync. */
const sentBeforeSync = (kind: string): Patch =>
  patch(
    'pbft',
    'copyState(my, disk[self])',
    `if :: message == ${kind} -> send(self, message) :: else fi; copyState(my, disk[self])`,
  );

const REACHABILITY: readonly Check[] = [
  violates('fast-decision', pbft(1), 'noFastDecision'),
  violates('slow-decision', pbft(1), 'noSlowDecision'),
  violates('recovered-decision', pbft(2), 'noRecoveredDecision'),
  violates('decision-after-fork', hotstuff(4), 'noDecisionAfterFork'),
];

/** The first three variants are the rejected alternatives of ADR 31. */
const WEAKENED_PBFT: readonly Check[] = [
  {
    ...violates('votes-by-lowest-view', lockstep(3), 'agreement'),
    patch: patch(
      'new-view-rule',
      'isLater(voteOf(sender), candidate)',
      'voteOf(sender).digest != NONE && (candidate.digest == NONE || voteOf(sender).view < candidate.view)',
    ),
    differs: NEW_VIEW_RULES,
  },
  {
    ...violates('votes-by-highest-view', lockstep(4), 'agreement'),
    patch: patch('new-view-rule', SAME_OR_LATER_VIEW, 'true'),
    differs: NEW_VIEW_RULES,
  },
  {
    ...violates('votes-of-one-view', lockstep(3), 'agreement'),
    patch: patch('new-view-rule', SAME_OR_LATER_VIEW, 'voteOf(other).view == voteOf(sender).view'),
    differs: NEW_VIEW_RULES,
  },
  { ...violates('small-quorum', pbft(1), 'agreement'), patch: SMALL_QUORUM },
  { ...violates('vote-before-sync', pbft(1), 'agreement'), patch: sentBeforeSync('VOTE') },
  { ...violates('commit-before-sync', pbft(2), 'survival'), patch: sentBeforeSync('COMMIT') },
  { ...violates('view-change-before-sync', pbft(2), 'survival'), patch: sentBeforeSync('VIEW_CHANGE') },
];

const WEAKENED_HOTSTUFF: readonly Check[] = [
  {
    ...violates('hotstuff-without-lock', hotstuff(6), 'agreement'),
    patch: patch('hotstuff-rules', '(extends || viewOf(proposed.parent) > viewOf(member.locked))', 'true'),
    differs: ['Safety.refusalOf'],
  },
  {
    ...violates('hotstuff-lock-too-late', hotstuff(4), 'survival'),
    patch: patch('hotstuff-rules', '-> parentOf(block) : oldLock', '-> parentOf(parentOf(block)) : oldLock'),
    differs: ['Safety.certified'],
  },
  {
    ...violates('hotstuff-views-between', hotstuff(5), 'survival'),
    patch: patch('hotstuff-rules', 'followsParent(block) && followsParent(parentOf(block))', 'true'),
    differs: ['BlockTree.decidedBy'],
  },
  {
    ...violates('hotstuff-vote-before-sync', hotstuff(1), 'oneBlockPerView'),
    patch: patch('hotstuff', 'copyState(disk[member], memory[member]); ', ''),
  },
];

/** These searches show that the runner notices when a limit cuts a search short. */
const LIMITS: readonly Check[] = [
  { name: 'depth-limit', ...hotstuff(3), depthMax: 20, expected: 'depth limit' },
  { name: 'memory-limit', ...lockstep(4), memoryMaxMb: 18, expected: 'memory limit' },
];

/** The configuration that CI runs. The longest searches come first. */
export const CHECKS: readonly Check[] = [
  verified('pbft-lockstep', lockstep(4, 3)),
  verified('pbft', pbft(3, 2)),
  verified('hotstuff', hotstuff(6)),
  ...REACHABILITY,
  ...WEAKENED_PBFT,
  ...WEAKENED_HOTSTUFF,
  ...LIMITS,
];

export const LARGE_CHECKS: readonly Check[] = [
  verified('pbft-lockstep', lockstep(5, 3)),
  verified('hotstuff', hotstuff(7)),
];
