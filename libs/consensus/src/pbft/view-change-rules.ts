import {
  NULL_DIGEST,
  type CheckpointCertificate,
  type Committee,
  type Digest,
  type LastVote,
  type NewViewEntry,
  type Sequence,
  type ViewChange,
} from '@concordat/protocol';

/** What a new view starts with: a pure function of its VIEW-CHANGEs, so that every backup can check the leader (Spec §3). */
export interface NewViewPlan {
  /** min-s: highest stable checkpoint among them; undefined where the epoch begins. */
  readonly stable: CheckpointCertificate | undefined;
  readonly lowest: Sequence;
  /** One digest per sequence from lowest + 1 to max-s, without gaps. */
  readonly entries: readonly { readonly sequence: Sequence; readonly digest: Digest }[];
  /** Sequences of the entries that no prepared certificate names: they may be what a quorum never accepted. */
  readonly uncertified: readonly Sequence[];
}

/** Computes min-s, max-s and O from the VIEW-CHANGEs of a quorum. Their order does not matter. */
export function planNewView(viewChanges: readonly ViewChange[], committee: Committee): NewViewPlan {
  const base = committee.table.baseSequence;
  let stable: CheckpointCertificate | undefined;
  for (const { stable: candidate } of viewChanges) {
    if (candidate !== undefined && candidate.sequence > (stable?.sequence ?? base)) stable = candidate;
  }
  const lowest = stable?.sequence ?? base;
  const best = new Map<Sequence, LastVote>();
  let highest: number = lowest;
  const certificates = viewChanges.flatMap(({ prepared }) => prepared);
  // Certificates first: in one and the same view they win.
  for (const claim of [...certificates, ...candidatesIn(viewChanges, committee)]) {
    if (claim.sequence <= lowest) continue;
    highest = Math.max(highest, claim.sequence);
    const earlier = best.get(claim.sequence);
    // At most one digest can be prepared per view, so the highest view alone decides.
    if (earlier === undefined || earlier.view < claim.view) best.set(claim.sequence, claim);
  }
  const entries = [];
  for (let sequence = lowest + 1; sequence <= highest; sequence++) {
    entries.push({ sequence: sequence as Sequence, digest: best.get(sequence as Sequence)?.digest ?? NULL_DIGEST });
  }
  const certified = new Set(certificates.map(({ sequence, digest }) => `${sequence} ${digest}`));
  const uncertified = [...best.values()].flatMap(({ sequence, digest }) =>
    certified.has(`${sequence} ${digest}`) ? [] : sequence,
  );
  return { stable, lowest, entries, uncertified };
}

/**
 * What the fast path may have decided (Spec §3.7): a digest that all senders but those who may lie name at a sequence, with the
 * highest view that so many of them name or exceed. That is more than half of their weight, so there is one at most.
 */
function candidatesIn(viewChanges: readonly ViewChange[], committee: Committee): LastVote[] {
  const needed = committee.weightOf(viewChanges.map(({ sender }) => sender)) - committee.faultyWeight;
  const told = viewChanges.flatMap(({ sender, votes = [] }) => votes.map((vote) => ({ sender, vote })));
  const weights = new Map<string, number>();
  const candidates = new Map<Sequence, LastVote>();
  for (const { sender, vote } of told.sort((a, b) => b.vote.view - a.vote.view)) {
    const key = `${vote.sequence} ${vote.digest}`;
    const weight = (weights.get(key) ?? 0) + committee.weightOf([sender]);
    weights.set(key, weight);
    if (weight >= needed && !candidates.has(vote.sequence)) candidates.set(vote.sequence, vote);
  }
  return [...candidates.values()];
}

/** True when a leader's entries are the ones that the plan demands, no more and no fewer. */
export function followsPlan(entries: readonly NewViewEntry[], plan: NewViewPlan): boolean {
  return (
    entries.length === plan.entries.length &&
    entries.every((entry, index) => {
      const wanted = plan.entries[index];
      return wanted?.sequence === entry.sequence && wanted.digest === entry.digest;
    })
  );
}
