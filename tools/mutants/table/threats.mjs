import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const detects = (/** @type {string} */ title) => test('threats/detectors', title);

/**
 * Mutants of threat detection: attacks must be reported, and an honest member must never be blamed for the actions of
 * others.
 *
 * @type {readonly Mutant[]}
 */
export const THREATS = [
  {
    name: 'blamed-for-copies',
    section: '12.3',
    rule: "Copies of a member's messages that an outsider sends do not count as flooding by that member.",
    patches: [patch('threats/detectors/flooding', "if (novelty !== 'new' || ", 'if (')],
    killers: [detects('reports nothing for many copies of one signed message')],
  },
  {
    name: 'blamed-for-being-heard',
    section: '12.3',
    rule: "Votes for decided batches do not count as flooding, even if the other members' votes were not observed.",
    patches: [patch('threats/detectors/flooding', 'Math.max(votes, ', 'Math.max(0, ')],
    killers: [
      detects("reports nothing if only one member's votes arrive, but their rate matches the reported decisions"),
    ],
  },
  {
    name: 'blamed-for-unsigned-parts',
    section: '12.3',
    rule: 'A member is blamed only for the parts of a message that its signature covers.',
    patches: [patch('threats/observation', 'SIGNED_WHOLE.includes(kind) && ', '')],
    killers: [test('threats/observation')],
  },
  {
    name: 'blamed-for-lost-votes',
    section: '12.3',
    rule: 'A member is not accused of a missing vote, because the broker may have lost the vote.',
    patches: [patch('threats/detectors/participation', 'shareOf(missed), []', 'shareOf(missed), [name]')],
    killers: [detects('suspects the member without accusing it, because the broker may have lost the votes')],
  },
  {
    name: 'leader-blamed-for-a-cut',
    section: '12.3',
    rule: 'A leader that was cut off from the other members is not blamed for its silence.',
    patches: [patch('threats/leader-suspicion', 'if (!swarmModel.isCutOff(raised.name)) this', 'this')],
    killers: [detects('does not accuse a leader that the members could not reach')],
  },
  {
    name: 'leader-blamed-by-one',
    section: '12.3',
    rule: 'A leader is suspected of censoring a request only if more than f members know the request.',
    patches: [patch('threats/waiting-requests', '[committee.f]', '[0]')],
    killers: [detects('does not accuse the leader if only one member reports the skipped request')],
  },
  {
    name: 'leader-blamed-for-a-lost-proposal',
    section: '12.3',
    rule: 'A leader is suspected of censoring a request only while members report that the request is still waiting.',
    patches: [
      patch(
        'threats/detectors/censorship',
        'const untilMs = this.requests.reportedUntilMs(id);',
        'const untilMs: number | undefined = atMs;',
      ),
    ],
    killers: [detects('reports no censorship when later requests are ordered')],
  },
  {
    name: 'blamed-for-having-been-away',
    section: '12.3',
    rule: 'A member that has just returned is not expected to vote.',
    patches: [patch('threats/swarm-model', 'return !this.wasRecovering(name, sinceMs);', 'return true;')],
    killers: [detects('ignores missing votes of a member that was offline')],
  },
  {
    name: 'help-taken-for-a-replay',
    section: '12.3',
    rule: 'Old messages that a lagging member resends to help its peers do not count as a replay attack.',
    patches: [
      patch('threats/detectors/replay', 'return [observed.by, ...receivers].every(', 'return receivers.every('),
    ],
    killers: [detects("ignores a restarted member's repeated VIEW-CHANGE for a view that the others have entered")],
  },
  {
    name: 'blamed-for-load',
    section: '12.3',
    rule: 'A leader is not blamed for delays during which the other machines were stalled too.',
    patches: [
      patch(
        'threats/swarm-model',
        'return this.stalls.withinMs(others, this.committee.f, sinceMs, atMs);',
        'return 0;',
      ),
    ],
    killers: [detects('ignores delays during which all members are stalled')],
  },
  {
    name: 'liar-excuses-a-leader',
    section: '12.3',
    rule: 'A stall excuses the leader only if more than f members were stalled.',
    patches: [patch('threats/stalls', '(a, b) => b - a)[f]', '(a, b) => b - a)[0]')],
    killers: [detects('accuses the leader even if one other member is silent during the delays')],
  },
  {
    name: 'leader-hides-behind-its-votes',
    section: '12.3',
    rule: "A leader's own late votes do not excuse its late proposals.",
    patches: [patch('threats/detectors/slow-leader', 'name === leader ? last : ', '')],
    killers: [detects('accuses a leader that delays its votes as well as its proposals')],
  },
  {
    name: 'slow-member-raises-timeouts',
    section: '3.5',
    rule: 'Up to f slow members do not raise the timeouts.',
    patches: [patch('node/clocks/round-trips', '(a, b) => a - b', '(a, b) => b - a')],
    killers: [test('node/clocks/round-trips')],
  },
  {
    name: 'raised-timeout-has-no-cap',
    section: '3.5',
    rule: 'Round trips never raise a timeout above the cap.',
    patches: [patch('member/timeouts', 'Math.min(neededMs, this.config.viewChangeTimeoutMaxMs)', 'neededMs')],
    killers: [test('member/timeouts')],
  },
  {
    name: 'set-timeout-is-raised',
    section: '3.5',
    rule: 'A timeout that an operator has set does not follow the round trips.',
    patches: [patch('member/timeouts', 'if (isFixed) return configuredMs;', '')],
    killers: [test('member/timeouts')],
  },
  {
    name: 'idle-member-waits-longer',
    section: '3.5',
    rule: 'A leader gets more time for a request only from a busy member.',
    patches: [patch('member/timeouts', ' || !this.isBusy()', '')],
    killers: [test('pbft/progress')],
  },
  {
    name: 'time-for-load-is-renewed',
    section: '3.5',
    rule: 'A busy member extends the wait for a request only once.',
    patches: [patch('pbft/progress', 'this.grantedMs += configuredMs;', 'this.grantedMs = configuredMs;')],
    killers: [test('pbft/progress')],
  },
  {
    name: 'leader-never-ends-epoch',
    section: '3.5',
    rule: 'A reachable leader that does not end the epoch is replaced.',
    patches: [patch('pbft/progress', 'this.extensionMs -= delayMs;', '')],
    killers: [test('pbft/progress')],
  },
  {
    name: 'busy-member-waits-for-crashed-leader',
    section: '4.6',
    rule: 'A busy member extends a view only while its leaders are reachable.',
    patches: [patch('member/timeouts', 'areLeadersReachable && this.isBusy()', 'this.isBusy()')],
    killers: [test('hotstuff/views')],
  },
  {
    name: 'late-heartbeat-ends-the-view',
    section: '4.6',
    rule: 'A busy member allows for late heartbeats of the leaders.',
    patches: [patch('hotstuff/views', 'timeouts.heartbeatGraceMs + ', '')],
    killers: [test('hotstuff/views')],
  },
  {
    name: 'relay-interval-has-no-limit',
    section: '3.5',
    rule: 'Slow decisions delay a relay by at most a twentieth of the progress timeout.',
    patches: [patch('member/relay', 'ofTimeout * config.phaseTimeoutMs', 'Infinity')],
    killers: [test('member/relay')],
  },
  {
    name: 'deployment-ends-the-view',
    section: '4.6',
    rule: 'A member extends a view while the members load an application.',
    patches: [patch('member/timeouts', 'this.expectsPause()', 'false')],
    killers: [test('hotstuff/views')],
  },
  {
    name: 'epoch-end-is-censorship',
    section: '12.3',
    rule: 'The null batches at the end of an epoch are not censorship.',
    patches: [patch('threats/leader-suspicion', 'swarmModel.isEpochEnding || ', '')],
    killers: [test('threats/honest-swarm')],
  },
  {
    name: 'leader-alone-ends-epoch',
    section: '12.3',
    rule: 'The end of an epoch excuses the leader only if more than f members announce it.',
    patches: [patch('threats/swarm-model', 'this.hasHonest([...this.ending])', 'this.ending.size > 0')],
    killers: [test('threats/honest-swarm')],
  },
  {
    name: 'one-pause-raises-tolerance',
    section: '12.3',
    rule: "The pauses of up to f members do not raise the monitor's tolerance.",
    patches: [patch('threats/pace', 'b - a)[f]', 'b - a)[0]')],
    killers: [test('threats/honest-swarm')],
  },
  {
    name: 'leader-lengthens-rounds',
    section: '12.3',
    rule: 'A proposal that is not broadcast does not count in the length of a round.',
    patches: [patch('threats/swarm-model', ' || to !== undefined', '')],
    killers: [test('threats/honest-swarm')],
  },
  {
    name: 'suspicion-is-critical',
    section: '12.3',
    rule: 'A threat is critical only if it is proven or stops the swarm.',
    patches: [patch('threats/threat-tracker', "return ratio >= 2 ? 'high'", "return ratio >= 2 ? 'critical'")],
    killers: [test('threats/threat-tracker')],
  },
];
