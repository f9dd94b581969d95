import { type AnswerOf, ApiError, CHECKED_METADATA, FORCE_ADVICE, type InputOf } from '@concordat/api';
import {
  affectsVoters,
  checkQuorumAfter,
  type QuorumCheck,
  quorumWarning,
  tableAfterChange,
} from '@concordat/consensus';
import {
  equalBytes,
  isRefusal,
  parseSystemRequest,
  type Request,
  type SystemRequest,
  type TableChange,
  tableChangeRefusal,
  utf8Bytes,
} from '@concordat/protocol';
import { invalidFields } from '@concordat/service';
import { isFailure, isTableChange, readStateRequest } from '@concordat/shared-state';
import { QUEUE_WAIT_MS } from '../load/member-load';
import { type LoadPort, type StatusPort, type SurveyPort } from '../member/member-port';

const CHECKED = utf8Bytes(CHECKED_METADATA);
/** An envelope's signature is verified only later, so the work for one envelope must be small. */
export const CHECKED_REQUESTS_MAX = 32;
const APPROVAL = Buffer.from('"approve_change"');

/** Returns false for most requests without parsing them, because every envelope passes through here. */
export const mayChangeTable = ({ category, value }: Pick<Request, 'category' | 'value'>): boolean =>
  category === 'system' ||
  (category === 'state' && Buffer.from(value.buffer, value.byteOffset, value.length).includes(APPROVAL));

/**
 * Refuses changes after which too few members could vote (Spec §7.14). It runs before a request is submitted, and never
 * during execution, because members may see different nodes running. All methods throw ApiErrors.
 */
export class ChangeChecks {
  constructor(private readonly member: StatusPort & SurveyPort & LoadPort) {}

  /** Checks a change without submitting it. */
  async preview({ change }: InputOf<'check_change'>): Promise<AnswerOf<'check_change'>> {
    const malformed = tableChangeRefusal({ ...change });
    if (malformed !== undefined) throw invalidFields([{ field: 'change', message: malformed.refused }]);
    const check = await this.check(change as TableChange);
    if (check === undefined) return { loses_quorum: false, warning: null, after: null };
    return {
      loses_quorum: !check.hasQuorum,
      warning: quorumWarning(check) ?? null,
      after: {
        voters: check.voters,
        not_voting: check.notVoting.map(({ nodeId, reason }) => ({ node_id: nodeId, reason })),
        weight: check.weight,
        quorum: check.quorumWeight,
        may_fail: check.mayFail,
      },
    };
  }

  /** Throws if a system request would cost the quorum, unless `force` is set. Resolves with the warning, if there is one. */
  async admitSystemRequest(request: SystemRequest, force: boolean): Promise<string | undefined> {
    return this.isFromGuard(request) ? undefined : this.admit(request.operation, force);
  }

  /** Throws if one of the requests would cost the quorum, unless its metadata says that its sender has checked it. */
  async admitRequests(requests: readonly Pick<Request, 'category' | 'value' | 'metadata'>[]): Promise<void> {
    const unchecked = requests.filter((request) => mayChangeTable(request) && !equalBytes(request.metadata, CHECKED));
    await Promise.all(unchecked.slice(0, CHECKED_REQUESTS_MAX).map((request) => this.admitRequest(request)));
  }

  private async admitRequest({ category, value }: Pick<Request, 'category' | 'value'>): Promise<void> {
    if (category === 'system') {
      const request = parseSystemRequest(value);
      if (!isRefusal(request)) await this.admitSystemRequest(request, false);
      return;
    }
    const request = readStateRequest(value);
    if (isFailure(request) || request.op !== 'approve_change') return;
    if (isTableChange(request.change)) await this.admit(request.change, false);
  }

  private async admit(change: TableChange, force: boolean): Promise<string | undefined> {
    const check = await this.check(change);
    const warning = check && quorumWarning(check);
    if (check?.hasQuorum === false && !force)
      throw new ApiError(409, 'WOULD_LOSE_QUORUM', `${String(warning)}: ${FORCE_ADVICE}`);
    return warning;
  }

  /** Resolves with undefined for a change that affects no voter, and for one that its execution will reject. */
  private async check(change: TableChange): Promise<QuorumCheck | undefined> {
    if (!affectsVoters(change)) return undefined;
    const { member } = this;
    const after = tableAfterChange(member.state().next ?? member.committee.table, change);
    if (isRefusal(after)) return undefined;
    const nodes = after.members.filter(({ isolated }) => !isolated).map(({ nodeId }) => nodeId);
    const { flow } = member.load.job;
    const reports = await member.survey.reportsOf(nodes);
    // The call goes on at its caller's expense. The time that it has waited for the nodes does not count as time in a queue.
    await member.load.thread.resume({ flow, refuseAtMs: performance.now() + QUEUE_WAIT_MS.normal });
    return checkQuorumAfter(after, reports);
  }

  /** A guard has no operator's key. It submits the isolations and releases that the members have approved. */
  private isFromGuard({ operation, approvals }: SystemRequest): boolean {
    const { operators } = this.member.committee.table;
    return (
      (operation.kind === 'isolate' || operation.kind === 'release') &&
      !approvals.some(({ publicKey }) => operators.some((operator) => equalBytes(operator, publicKey)))
    );
  }
}
