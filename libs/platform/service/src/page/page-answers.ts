import { type AnswerOf, ApiError, OPERATIONS, type RequestOf } from '@concordat/api';
import { writeJson } from '@concordat/protocol';
import { CLIENT_BOUNDS } from '@concordat/shared-state';
import { clientIdsIn, type ClientNames, displayName, namesOf } from '@concordat/shared-state/display-names';
import { z } from 'zod';
import { forward } from './forward';
import { FreshAnswer } from './fresh-answer';
import { type PageSource } from './page-source';

type PageAnswer = AnswerOf<'get_page'>;
/** The member operations on which the live page's operations are built. */
type PassedOn =
  | 'get_proposal'
  | 'explain_proposal'
  | 'propose'
  | 'get_state_usage'
  | 'get_key'
  | 'list_keys'
  | 'list_locks'
  | 'list_leases'
  | 'list_tickets'
  | 'equal_tickets'
  | 'get_arguments'
  | 'get_policy'
  | 'list_policies'
  | 'list_budgets'
  | 'get_ticket'
  | 'list_halts'
  | 'list_changes'
  | 'check_change'
  | 'get_clients'
  | 'get_evidence'
  | 'list_log_heads'
  | 'list_clients'
  | 'get_quotas'
  | 'list_apps'
  | 'get_app'
  | 'submit_state';

const LISTED_DECISIONS = 24;
const LISTED_VALUE_CHARACTERS = 200;
const ANSWER_TIMEOUT_MS = 700;
/**
 * The maximum number of members that the live page queries individually when no member is ready. The query succeeds if
 * at least one of them responds correctly.
 */
const ASKED_BY_NAME_MAX = 10;

const history = OPERATIONS.get_history.answer;
/** The cluster status is forwarded in full. Only these two fields are read here. */
const status = z.looseObject({
  executed_sequence: z.number(),
  node_statuses: z.array(z.looseObject({ node_id: z.string() })),
});

/** Builds the responses for the live page. Members and guards serve the same responses. */
export class PageAnswers {
  private memberNames: readonly string[];
  private readonly parts: {
    readonly [K in Exclude<keyof PageAnswer, 'served_by' | 'elsewhere'>]: FreshAnswer<unknown>;
  };

  constructor(private readonly source: PageSource) {
    const { genesis, control, ask } = source;
    this.memberNames = genesis.table.members.map(({ nodeId }) => nodeId);
    const part = (endpoint: Parameters<typeof ask>[0]): FreshAnswer<unknown> =>
      new FreshAnswer(() => ask(endpoint, {}, { timeoutMs: ANSWER_TIMEOUT_MS }));
    this.parts = {
      status: new FreshAnswer(() => this.status()),
      decisions: new FreshAnswer(() => this.decisions()),
      protection: part('protection.status'),
      threats: part('threats.list'),
      log: part('log.status'),
      log_heads: part('cluster.log-heads'),
      local: new FreshAnswer(() => control?.order({ look: true }) ?? null),
    };
  }

  /** Returns all sections of the live page's overview. */
  async all(): Promise<PageAnswer> {
    const names = Object.keys(this.parts) as (keyof typeof this.parts)[];
    const values = await Promise.all(names.map(async (name) => [name, await this.parts[name].get()] as const));
    const { nodeId, elsewhere } = this.source;
    return { served_by: nodeId, elsewhere, ...Object.fromEntries(values) } as PageAnswer;
  }

  /**
   * Adds the names of the first clients that occur in a response. If the lookup fails, the page shows ids.
   */
  async withNames<T extends object>(
    answering: Promise<T>,
    nameOf = displayName,
  ): Promise<T & { readonly names?: ClientNames }> {
    const answer = await answering;
    const clients = clientIdsIn(answer).slice(0, CLIENT_BOUNDS.listed);
    if (clients.length === 0) return answer;
    return this.ofMembers('get_clients', { clients }, { timeoutMs: ANSWER_TIMEOUT_MS })
      .then((found) => ({ ...answer, names: namesOf(found.clients, nameOf) }))
      .catch(() => answer);
  }

  /** Submits a sample proposal. Rejects with an ApiError. */
  propose(): Promise<unknown> {
    const value = { action: 'say_hello', from: 'the live page', at: new Date().toISOString() };
    return this.ofMembers('propose', { value });
  }

  /**
   * Calls an operation on a member. A member's error is passed on unchanged. If no member responds, throws NO_MEMBER.
   */
  async ofMembers<N extends PassedOn>(
    name: N,
    request: RequestOf<N>,
    options: { readonly timeoutMs?: number } = {},
  ): Promise<AnswerOf<N>> {
    const silence = (): ApiError => new ApiError(503, 'NO_MEMBER', 'no member is ready to respond');
    return (await forward(this.source.ask(OPERATIONS[name].verb, request, options), silence)) as AnswerOf<N>;
  }

  /**
   * Returns the cluster status from any ready member. If none is ready, queries the members individually and uses the
   * response with the highest executed sequence.
   */
  private async status(): Promise<unknown> {
    const { ask } = this.source;
    const ready = await ask('cluster.status', {}, { timeoutMs: ANSWER_TIMEOUT_MS }).catch(() => undefined);
    const received = ready === undefined ? await this.furthest() : status.parse(ready);
    this.memberNames = received.node_statuses.map(({ node_id: name }) => name);
    return received;
  }

  private async furthest(): Promise<z.output<typeof status>> {
    const answers = await Promise.allSettled(
      this.memberNames.slice(0, ASKED_BY_NAME_MAX).map(async (node) => {
        const answer = await this.source.ask('cluster.status', {}, { node, timeoutMs: ANSWER_TIMEOUT_MS });
        return status.parse(answer);
      }),
    );
    const [best] = answers
      .flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))
      .toSorted((a, b) => b.executed_sequence - a.executed_sequence);
    if (best === undefined) throw new Error('no member responds');
    return best;
  }

  private async decisions(): Promise<PageAnswer['decisions']> {
    const options = { timeoutMs: ANSWER_TIMEOUT_MS };
    const response = history.parse(await this.source.ask('history', { limit: LISTED_DECISIONS }, options));
    return {
      total_decisions: response.total_decisions,
      avg_duration_ms: response.avg_duration_ms,
      recent: response.recent_decisions.map(({ decided_value: value, ...entry }) => ({
        proposal_id: entry.proposal_id,
        category: entry.category,
        value: writeJson(value).slice(0, LISTED_VALUE_CHARACTERS),
        view: entry.view,
        duration_ms: entry.duration_ms,
        vote_count: entry.vote_count,
        timestamp: entry.timestamp,
      })),
    };
  }
}
