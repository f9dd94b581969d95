import { TIMEOUT_MS } from '@concordat/api';
import { oldestEpochOf } from '@concordat/client/internal';
import type { DecisionProof } from '@concordat/client/verify';
import { type Genesis } from '@concordat/protocol';
import {
  checkDecision,
  CliError,
  EXIT,
  fetchEpochs,
  messageOf,
  type HttpApi,
  type ProposalState,
} from '@concordat/tooling';
import { dataIsUnchanged, TIMEOUT_ADVICE } from '../start/timeout-advice';
import { type StartWait } from '../start/start-wait';
import { memberApi } from './member-api';
import { type LocalMemberStatus } from './member-status';

/** The value of a new swarm's first proposal. */
export const FIRST_VALUE = { action: 'update_strategy', parameters: { algorithm: 'advanced_planning' } };

const ATTEMPT_TIMEOUT_MS = 15_000;
/** The errors that a slow machine causes in an intact swarm. */
const RETRIED_CODES = ['NO_QUORUM', 'OVERLOADED', 'POOL_FULL', 'TIMEOUT', 'UNKNOWN_OUTCOME', 'UNREACHABLE'];
const RETRIED_STATUSES = ['active', 'expired'];

/** A decision whose certificate was verified. */
export interface FirstDecision {
  readonly state: ProposalState;
  readonly proof: DecisionProof;
}

/** The options of `decideFirst`. */
export interface FirstDecisionOptions {
  readonly genesis: Genesis;
  readonly token: string | undefined;
  readonly folder: string;
  readonly wait: StartWait;
  /** Queries the current status of all members. A rejection ends the wait. */
  readonly poll: () => Promise<readonly LocalMemberStatus[]>;
}

interface Decided<Asked> {
  readonly first: FirstDecision | undefined;
  readonly asked: Asked;
}

class NotDecided extends CliError {
  constructor(readonly state: ProposalState) {
    super(EXIT.no, 'NOT_DECIDED', `the first proposal ${state.proposal_id} is ${state.status}, not decided.`);
  }
}

const hasCode = (thrown: unknown, codes: readonly string[]): boolean =>
  thrown instanceof CliError && codes.includes(thrown.code);

const isRetried = (thrown: unknown): boolean =>
  thrown instanceof NotDecided ? RETRIED_STATUSES.includes(thrown.state.status) : hasCode(thrown, RETRIED_CODES);

/**
 * Submits a first proposal and verifies its certificate offline. Tries the members in turn, because one member may fail
 * where others succeed, for example if its gateway's nonce counter is damaged. After a timeout, tries again until the
 * start times out. Otherwise, if all fail, rejects with the first member's CliError. If their disks are nearly full, there
 * is no decision: the swarm must still serve reads and deletes.
 */
export async function decideFirst<Asked extends { readonly url: string }>(
  members: readonly Asked[],
  { genesis, token, folder, wait, poll }: FirstDecisionOptions,
): Promise<Decided<Asked>> {
  const ended = new AbortController();
  let lastFailure: unknown;
  const tryEach = async (): Promise<Decided<Asked> | undefined> => {
    const failures: unknown[] = [];
    for (const asked of members) {
      ended.signal.throwIfAborted();
      const timeoutMs = Math.min(wait.scaled(ATTEMPT_TIMEOUT_MS), TIMEOUT_MS.max);
      try {
        return { first: await decideAt(memberApi(asked.url, token), genesis, timeoutMs), asked };
      } catch (thrown) {
        failures.push(thrown);
        lastFailure = thrown;
      }
    }
    const full = members[failures.findIndex((thrown) => hasCode(thrown, ['DISK_FULL']))];
    if (full !== undefined) return { first: undefined, asked: full };
    if (failures.some(isRetried)) return undefined;
    throw failures[0];
  };
  const tryUntilDecided = async (): Promise<Decided<Asked>> => {
    for (;;) {
      const decided = await tryEach();
      if (decided !== undefined) return decided;
      await wait.pause(ended.signal);
    }
  };
  const round = () => poll().then(() => ({ waitingFor: 'the members to decide a test proposal' }));
  const decided = await wait.during(tryUntilDecided(), round).finally(() => ended.abort());
  if (decided !== undefined) return decided;
  const last = lastFailure === undefined ? '' : ` The last attempt failed: ${messageOf(lastFailure)}`;
  const message = `the members have not decided a test proposal, and ${wait.timeoutText}.${last}\n${dataIsUnchanged(folder)} ${TIMEOUT_ADVICE}`;
  const { exitCode, code } =
    lastFailure instanceof CliError ? lastFailure : { exitCode: EXIT.no, code: 'NOT_DECIDED' as const };
  throw new CliError(exitCode, code, message, { cause: lastFailure });
}

async function decideAt(api: HttpApi, genesis: Genesis, timeoutMs: number): Promise<FirstDecision> {
  const state = await api.decide({ value: FIRST_VALUE, category: 'strategy_change', timeout_ms: timeoutMs });
  if (state.status !== 'decided') throw new NotDecided(state);
  const epochs = await fetchEpochs(api, genesis, { since: oldestEpochOf(state.certificate) });
  const verdict = checkDecision(state.certificate, genesis, { epochs });
  if (verdict.holds) return { state, proof: verdict };
  const message = `the certificate of the first proposal ${state.proposal_id} is invalid: ${verdict.reason}.`;
  throw new CliError(EXIT.no, 'CERTIFICATE_REFUSED', message);
}
