import { type DecisionProof } from '@concordat/client';
import { type Genesis } from '@concordat/protocol';
import { checkDecision, CliError, EXIT, fetchChain, type HttpApi, type ProposalState } from '@concordat/tooling';
import { memberApi } from './member-api';

/** The value of a new swarm's first proposal. */
export const FIRST_VALUE = { action: 'update_strategy', parameters: { algorithm: 'advanced_planning' } };

const TIMEOUT_MS = 15_000;

/** A decision whose certificate was verified. */
export interface FirstDecision {
  readonly state: ProposalState;
  readonly proof: DecisionProof;
}

/**
 * Submits a first proposal and verifies its certificate offline. Tries the members in turn, because one member may fail
 * where others succeed, for example if its gateway's nonce counter is damaged. If all fail, rejects with the first
 * member's CliError. If their disks are nearly full, there is no decision: the swarm must still serve reads and deletes.
 */
export async function decideFirst<Asked extends { readonly url: string }>(
  members: readonly Asked[],
  genesis: Genesis,
  token?: string,
): Promise<{ readonly first: FirstDecision | undefined; readonly asked: Asked }> {
  const failures: unknown[] = [];
  const deadlineMs = performance.now() + TIMEOUT_MS;
  for (const asked of members) {
    const leftMs = Math.ceil(deadlineMs - performance.now());
    if (leftMs <= 0) break;
    try {
      return { first: await decideAt(memberApi(asked.url, token), genesis, leftMs), asked };
    } catch (thrown) {
      failures.push(thrown);
    }
  }
  const full = members[failures.findIndex((thrown) => thrown instanceof CliError && thrown.code === 'DISK_FULL')];
  if (full === undefined) throw failures[0];
  return { first: undefined, asked: full };
}

async function decideAt(api: HttpApi, genesis: Genesis, timeoutMs: number): Promise<FirstDecision> {
  const state = await api.decide({ value: FIRST_VALUE, category: 'strategy_change', timeout_ms: timeoutMs });
  if (state.status !== 'decided') {
    throw new CliError(
      EXIT.no,
      'NOT_DECIDED',
      `the first proposal ${state.proposal_id} is ${state.status}, not decided.`,
    );
  }
  const verdict = checkDecision(state.certificate, genesis, { chain: await fetchChain(api, genesis) });
  if (verdict.holds) return { state, proof: verdict };
  const message = `the certificate of the first proposal ${state.proposal_id} is invalid: ${verdict.reason}.`;
  throw new CliError(EXIT.no, 'CERTIFICATE_REFUSED', message);
}
