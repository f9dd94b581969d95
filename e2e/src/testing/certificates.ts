import type { NamedSignatures } from '@concordat/client';

/** Members whose signatures make a decision: COMMITs or PREPAREs of PBFT, votes of HotStuff, one by one or summed up. */
export function signersOf(decided: Record<string, unknown>): readonly string[] {
  const signed = decided['certificate'] as Partial<Record<'commits' | 'prepares' | 'votes', NamedSignatures>>;
  const signatures = signed.commits ?? signed.prepares ?? signed.votes;
  if (signatures === undefined) throw new Error(`no signatures in ${JSON.stringify(decided).slice(0, 300)}`);
  return 'node_ids' in signatures ? signatures.node_ids : signatures.map(({ node_id: node }) => node);
}

/** Sequence at which a proposal was decided, as its certificate says. */
export const sequenceOf = (decided: Record<string, unknown>): number =>
  (decided['certificate'] as { readonly sequence: number }).sequence;
