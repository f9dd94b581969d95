import { FORCE_ADVICE } from '@concordat/api';
import { NotSentError } from '@concordat/client';
import { majorityVerdict } from '@concordat/client/internal';
import { type MemberChange } from '@concordat/protocol';
import { CliError, EXIT } from './errors';
import { type ChangeState, type HttpApi } from './http-api';
import { cellText } from './table';

/** A change of the member table, and the members that can check and submit it. */
export interface CheckedChange {
  readonly change: MemberChange;
  readonly force: boolean;
  /** The member that gets the change first. */
  readonly first: HttpApi;
  readonly members: readonly HttpApi[];
}

/** Sends the signed change to a member. */
export type SendChange = (member: HttpApi) => Promise<ChangeState>;

/**
 * Asks the members who could vote after a change, and then sends it (Spec §7.14). If one member refuses a change that the
 * majority has passed, the next member gets it. Rejects with a CliError on failure.
 */
export async function sendChecked(
  { change, force, first, members }: CheckedChange,
  send: SendChange,
): Promise<ChangeState> {
  // Without a verdict, the member that gets the change still checks it.
  const verdict = await majorityVerdict(members.map((member) => member.call('check_change', { change }))).catch(
    () => undefined,
  );
  if (verdict?.loses_quorum === true && !force)
    throw new CliError(EXIT.no, 'WOULD_LOSE_QUORUM', `${cellText(String(verdict.warning))}: ${FORCE_ADVICE}.`);
  const isOverruled = force || verdict !== undefined;
  const others = isOverruled ? members.filter(({ server }) => server !== first.server) : [];
  let refusal: unknown;
  for (const member of [first, ...others]) {
    try {
      const state = await send(member);
      return typeof verdict?.warning === 'string' ? { ...state, warning: verdict.warning } : state;
    } catch (thrown) {
      const isUnreached = member !== first && thrown instanceof CliError && thrown.cause instanceof NotSentError;
      if (!isUnreached && !(thrown instanceof CliError && thrown.code === 'WOULD_LOSE_QUORUM')) throw thrown;
      refusal ??= thrown;
    }
  }
  throw refusal;
}
