import type { NamedSignatures } from '@concordat/client/internal';

/**
 * Returns the members that signed a decision's certificate. Handles COMMITs and PREPAREs of PBFT and votes of HotStuff,
 * as a list or as an aggregate.
 */
export function signersOf(decided: Record<string, unknown>): readonly string[] {
  const signed = decided['certificate'] as Partial<Record<'commits' | 'prepares' | 'votes', NamedSignatures>>;
  const signatures = signed.commits ?? signed.prepares ?? signed.votes;
  if (signatures === undefined) throw new Error(`no signatures in ${JSON.stringify(decided).slice(0, 300)}`);
  return 'node_ids' in signatures ? signatures.node_ids : signatures.map(({ node_id: node }) => node);
}

/** Returns the sequence in a decided proposal's certificate. */
export const sequenceOf = (decided: Record<string, unknown>): number =>
  (decided['certificate'] as { readonly sequence: number }).sequence;
