import type { AnswerOf } from '@concordat/api';

/** What members say of the quorum after a change. A change that loses the quorum always has a warning. */
export type QuorumVerdict = Pick<AnswerOf<'check_change'>, 'loses_quorum' | 'warning'>;

function verdictIn(answer: unknown): QuorumVerdict {
  const { loses_quorum: losesQuorum, warning } = Object(answer) as Readonly<Record<string, unknown>>;
  if (typeof losesQuorum !== 'boolean' || (typeof warning !== 'string' && (losesQuorum || warning !== null)))
    throw new TypeError('the response to check_change is malformed');
  return { loses_quorum: losesQuorum, warning };
}

/**
 * Combines the responses of several members to `check_change` (Spec §7.14). The majority decides, and a tie lets the change
 * pass, so that a faulty member cannot block its own removal. If no member has a verdict, this rejects with the first
 * failure.
 */
export function majorityVerdict(responses: readonly Promise<unknown>[]): Promise<QuorumVerdict> {
  const refusing: QuorumVerdict[] = [];
  const passing: QuorumVerdict[] = [];
  const current = (): QuorumVerdict | undefined =>
    refusing.length > passing.length ? refusing[0] : (passing.find(({ warning }) => warning !== null) ?? passing[0]);
  return new Promise((resolve, reject) => {
    const count = async (response: Promise<unknown>): Promise<void> => {
      const verdict = verdictIn(await response);
      const agreeing = (verdict.loses_quorum ? refusing : passing).push(verdict);
      if (agreeing > responses.length / 2) resolve(current() ?? verdict);
    };
    void Promise.allSettled(responses.map(count)).then((outcomes) => {
      const failures = outcomes.flatMap((each) => (each.status === 'rejected' ? (each.reason as Error) : []));
      const verdict = current();
      if (verdict === undefined) reject(failures[0] ?? new RangeError('there is no member to ask'));
      else resolve(verdict);
    });
  });
}
