import { type Countermeasure, THREAT_LEVELS, type Threat, type ThreatKind } from '@concordat/guards';
import { type Policy } from './levels';

/** The countermeasures that a threat report can trigger. */
type Planned = Exclude<Countermeasure, 'isolate' | 'release' | 'level'>;

/**
 * The countermeasures for each kind of threat, in order. Isolation is not listed: it is triggered by a valid proof from
 * any source.
 */
const COUNTERMEASURES_BY_THREAT: Readonly<Record<ThreatKind, readonly Planned[]>> = {
  equivocation: ['watch-closely'],
  'message-flooding': ['limit-clients', 'watch-closely'],
  'selective-participation': ['watch-closely'],
  'timing-manipulation': ['randomise-timeouts', 'watch-closely'],
  'coordinated-attack': ['randomise-timeouts', 'watch-closely', 'tell-operators'],
  'network-partition': ['reconcile'],
  replay: ['watch-closely'],
  'malformed-traffic': ['watch-closely'],
  'slow-leader': ['view-change'],
  censorship: ['view-change'],
  'log-tampering': ['tell-operators'],
};

const rank = (level: Threat['level']): number => THREAT_LEVELS.indexOf(level);

/**
 * Returns the countermeasures for a threat. `leader` is the current leader.
 *
 * If the threat names the current leader as a suspect, the countermeasures include a leader change, which does little
 * harm to an honest member. If the threat names only other members, the leader stays: the members may have replaced the
 * suspect before the guard's report arrived. A suspicion never leads to isolation.
 */
export function planFor(threat: Threat, policy: Policy, leader: string | undefined): readonly Planned[] {
  if (threat.over) return [];
  // Overload also makes requests wait, and a view change would add to it.
  if (threat.kind === 'slow-leader' && threat.members.length === 0) return [];
  const answers = COUNTERMEASURES_BY_THREAT[threat.kind];
  // Use the lower threshold `leadersFrom` only if the threat names suspects. Without a suspect, there is no reason to
  // expect another leader to do better.
  const isAboutLeader = threat.members.length > 0 && answers.every((answer) => answer === 'view-change');
  const from = isAboutLeader ? policy.leadersFrom : policy.suspicionFrom;
  // Respond to a network partition at every protection level. The countermeasure is harmless: members only exchange
  // their status and fetch what they lack.
  const isAnswered =
    threat.certainty === 'proven' ||
    threat.kind === 'network-partition' ||
    (from !== undefined && rank(threat.level) >= rank(from));
  if (!isAnswered) return [];
  if (leader === undefined || threat.members.length === 0) return answers;
  const others = answers.filter((answer) => answer !== 'view-change');
  return threat.members.includes(leader) ? ['view-change', ...others] : others;
}
