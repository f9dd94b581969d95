import { type AnswerOf } from '@concordat/api';
import { EXIT, renderFields, renderTable, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { proposalIdText } from '../../arguments/options';
import { apiOf } from '../../member-api';
import { serverOption, type ServerOptions, type Session } from '../../session';
import { explainLock } from '../../state/views';

/**
 * Registers `concordat proposal why ID`, which exits with 0 if the proposal is decided.
 * `concordat proposal why --lock NAME` is the same as `concordat state why NAME`.
 */
export function registerWhy(program: Command, session: Session): void {
  program
    .command('why')
    .description('Explain why a proposal is not decided yet, or show which clients hold and wait for a lock.')
    .argument('[id]', 'proposal id: <node>:<view>:<n>, or <client>:<nonce>', proposalIdText)
    .option('--lock <lock>', 'show the holders and waiters of this lock instead')
    .addOption(serverOption())
    .action(
      session.action(
        async (id: string | undefined, { lock, ...options }: ServerOptions & { readonly lock?: string }) => {
          if (id !== undefined && lock !== undefined) throw usageError('pass a proposal id or --lock, not both.');
          if (lock !== undefined) return explainLock(lock, options, session);
          if (id === undefined) throw usageError("missing required argument 'id'");
          const why = await apiOf(options, session).call('explain_proposal', { proposal_id: id });
          session.output.result(why, () => describeWhy(why));
          return why.status === 'decided' ? EXIT.done : EXIT.no;
        },
      ),
    );
}

function describeWhy(why: AnswerOf<'explain_proposal'>): string {
  const { have, timer, links_down: down } = why;
  const fields = renderFields([
    ['proposal', why.proposal_id],
    ['status', why.status],
    ['because', why.reasons[0]],
    ...why.reasons.slice(1).map((reason) => ['and', reason] as const),
    ...why.what_would_help.map((help) => ['would help', help] as const),
    ['phase', why.phase],
    ['sequence', why.sequence ?? undefined],
    ['view', `${why.view}, led by ${why.leader}`],
    ['have', `${have.weight} of ${why.need}: ${have.members.join(', ') || 'none'}`],
    ['timer', timer === null ? undefined : describeTimer(timer)],
    ['links down', down.length === 0 ? undefined : down.map(({ from, to }) => `${from} to ${to}`)],
  ]);
  if (why.missing.length === 0) return fields;
  const rows = why.missing.map((member) => [member.node_id, member.state, member.why]);
  return `${fields}\n${renderTable(['missing', 'state', 'why'], rows)}`;
}

function describeTimer(timer: NonNullable<AnswerOf<'explain_proposal'>['timer']>): string {
  const whose =
    timer.timer === 'new-view'
      ? "the next leader's timeout"
      : timer.is_own
        ? "the leader's timeout"
        : "the leader's timeout for an older request";
  return `${whose} expires in ${timer.runs_out_in_ms} ms`;
}
