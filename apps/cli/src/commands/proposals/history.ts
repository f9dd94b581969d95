import { type AnswerOf } from '@concordat/api';
import { withHistory } from '@concordat/client/internal';
import { cellText, oneLine, renderFields, renderTable, shortened } from '@concordat/tooling';
import { type Command } from 'commander';
import { integer } from '../../arguments/options';
import { genesisOption } from '../../discovery/parts';
import { apiOf } from '../../member-api';
import { serverOption, type Session } from '../../session';
import { toCliError } from '../../state/connection';
import { UNVERIFIED } from './proposal-text';
import { reachOfMembers, trustedGenesis, unverifiedOption, type VerifyingOptions } from './verified-proposals';
import { allowPartialOption, type PartialOptions, requireWhole } from '../../output/partial-result';

interface HistoryOptions extends VerifyingOptions, PartialOptions {
  readonly limit: number;
  readonly cursor?: string;
  readonly all?: boolean;
}

interface PageRequest {
  readonly scope: 'all' | 'proposals';
  readonly limit: number;
  readonly cursor: string | undefined;
}

/**
 * The time limit for searching the log for proposals. The search goes backwards from the newest decision. It can take
 * long, because it may have to skip many of the swarm's internal requests.
 */
const SEARCH_MS = 5_000;

/** Registers `concordat proposal history`, which lists the most recently decided proposals. */
export function registerHistory(program: Command, session: Session): void {
  program
    .command('history')
    .description(
      "List the most recently decided proposals. Views, votes, durations and totals are one member's report.",
    )
    .option('--limit <n>', 'maximum number of decisions to list', integer(1, 100), 10)
    .option('--cursor <cursor>', 'continue an earlier listing, from its next_cursor')
    .option('--all', "also list membership changes, ballots and the swarm's internal requests")
    .addOption(allowPartialOption())
    .addOption(serverOption())
    .addOption(genesisOption())
    .addOption(unverifiedOption())
    .action(
      session.action(async (options: HistoryOptions) => {
        const genesis = trustedGenesis(options, session);
        const history = await (genesis === undefined
          ? latest((request) => apiOf(options, session).call('get_history', request), options)
          : withHistory(genesis, reachOfMembers(options, session), (log) =>
              latest((request) => log.history(request), options),
            ).catch((thrown: unknown) => {
              throw toCliError(thrown);
            }));
        session.output.result(history, () => describeHistory(history, options.all === true, genesis !== undefined));
        const { recent_decisions: found, next_cursor: next } = history;
        const isCut = typeof next === 'string' && found.length < options.limit;
        const omission = `the search ran out of time before it reached the older decisions: continue with --cursor ${cellText(next)}.`;
        return requireWhole(isCut ? [omission] : [], options, session.output);
      }),
    );
}

/**
 * Fetches up to `limit` decisions. A member examines a limited number of decisions per request and may return fewer
 * than requested, so several requests may be needed.
 */
async function latest(
  read: (request: PageRequest) => Promise<AnswerOf<'get_history'>>,
  { limit, cursor, all }: HistoryOptions,
): Promise<AnswerOf<'get_history'>> {
  const scope = all === true ? 'all' : 'proposals';
  const endMs = performance.now() + SEARCH_MS;
  let page = await read({ scope, limit, cursor });
  const found = [...page.recent_decisions];
  while (typeof page.next_cursor === 'string' && found.length < limit && performance.now() < endMs) {
    page = await read({ scope, limit: limit - found.length, cursor: page.next_cursor });
    found.push(...page.recent_decisions);
  }
  return { ...page, recent_decisions: found };
}

function describeHistory(history: AnswerOf<'get_history'>, all: boolean, isVerified: boolean): string {
  const { recent_decisions: rows, total_decisions: total } = history;
  const decisions =
    rows.length === 0
      ? 'No proposal has been decided yet.'
      : renderTable(
          ['proposal', ...(all ? ['category'] : []), 'value', 'view', 'votes', 'ms', 'time'],
          rows.map((decision) => [
            decision.proposal_id,
            ...(all ? [decision.category] : []),
            shortened(oneLine(cellText(decision.decided_value)), 60),
            decision.view,
            decision.vote_count,
            decision.duration_ms,
            decision.timestamp,
          ]),
        );
  const { avg_duration_ms: averageMs, success_rate: rate } = history;
  const fields = renderFields([
    ['total decisions', all ? total : `${total}, including internal requests (--all lists them)`],
    ['success rate', typeof rate === 'number' ? `${Number((rate * 100).toFixed(1))} %` : undefined],
    ['average duration', typeof averageMs === 'number' ? `${averageMs.toFixed(1)} ms` : undefined],
    ['next page', typeof history.next_cursor === 'string' ? `--cursor ${history.next_cursor}` : undefined],
    ['verified', isVerified ? undefined : UNVERIFIED],
  ]);
  return `${decisions}\n${fields}`;
}
