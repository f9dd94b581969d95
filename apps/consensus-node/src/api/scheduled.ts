import { type CallPriority, type InputOf, type Operation, type OperationName, OPERATIONS } from '@concordat/api';
import { RecentCache } from '@concordat/crypto';
import { type Call, type CallSource } from '@concordat/service';
import { isFailure, readStateRequest } from '@concordat/shared-state';
import { type Job } from '../load/call-queue';
import { IDLE_FLOWS_MAX } from '../load/fair-queue';
import { createJob, QUEUE_WAIT_MS } from '../load/member-load';
import { ATTEST_GETS } from '../load/round-pauses';
import { type LoadPort, type MembershipPort, type StatusPort } from '../member/member-port';
import { isSandboxFailure, sandboxFailed } from '../state/sandbox-failure';
import { requestsIn } from './proposed';
import { checkServed } from './served-calls';

type Handler = (request: { readonly timeout_ms?: number }, call: Call) => unknown;

/** A larger envelope is not parsed before its turn, and so has no priority. */
const RENEWAL_BYTES_MAX = 32 * 1024;

/** Returns whether an envelope contains nothing but renewals. The priority that its sender claims is ignored. */
function isRenewal(member: MembershipPort, { envelope }: InputOf<'submit_state'>): boolean {
  if (envelope.length > RENEWAL_BYTES_MAX) return false;
  if (!Buffer.from(envelope.buffer, envelope.byteOffset, envelope.length).includes('"renew"')) return false;
  const requests = requestsIn(member, envelope);
  return (
    requests.length > 0 &&
    requests.every(({ value }) => {
      const request = readStateRequest(value);
      return !isFailure(request) && request.op === 'renew';
    })
  );
}

const hasOnlyGets = ({ questions }: InputOf<'attest_reads'>): boolean =>
  questions.every(({ reads }) => reads.every((read) => (read as { readonly op?: unknown } | null)?.op === 'get'));

/**
 * Returns the jobs for callers of an internal operation that are not authenticated members. A member is among them until
 * its handshake ends, and needs a refusal as early as afterwards. The first calls of all connections share one part, so
 * a new reply subject for each call gains nothing.
 */
function ordinaryJobs(waitMs: number): (operation: string, source: CallSource) => Job {
  const known = new RecentCache<string>(IDLE_FLOWS_MAX);
  return (operation, source) => {
    const instance = known.get(source.instance) ?? '';
    known.set(source.instance, source.instance);
    return createJob(operation, 'normal', { ...source, instance }, 2 * waitMs);
  };
}

function schedule(member: StatusPort & LoadPort, name: OperationName, handler: Handler): Handler {
  const { priority, role, internal }: Operation = OPERATIONS[name];
  const ordinaryJob = internal && ordinaryJobs(QUEUE_WAIT_MS[priority ?? 'normal']);
  const priorityOf = (request: object): CallPriority | undefined =>
    name === 'submit_state' && isRenewal(member, request as InputOf<'submit_state'>) ? 'urgent' : priority;
  // Encoding the response to a read can be most of its cost. The other responses are small, or limited by a window.
  const hasLargeResponse = role === 'reader' && priority === undefined;
  return async (request, call) => {
    const { thread, openCalls, decisionPolls } = member.load;
    const operation = name === 'attest_reads' && hasOnlyGets(request as InputOf<'attest_reads'>) ? ATTEST_GETS : name;
    const job =
      ordinaryJob && call.source && call.source.member === undefined
        ? ordinaryJob(operation, call.source)
        : createJob(operation, priorityOf(request), call.source, request.timeout_ms);
    const slots = name === 'follow_decisions' ? decisionPolls : openCalls;
    // A client's waiting calls must not block its renewals, which wait for nothing but a quorum.
    const free = call.source && job.flow[0] !== 'urgent' ? slots.take(call.source) : undefined;
    try {
      await thread.enter(job);
      checkServed(member, name);
      const response = await handler(request, call);
      if (hasLargeResponse) await thread.resume(job);
      return response;
    } catch (error) {
      throw isSandboxFailure(error) ? sandboxFailed() : error;
    } finally {
      free?.();
    }
  };
}

/** Returns handlers that first wait for their caller's share of the main thread, or reject with OVERLOADED. */
export const scheduled = <Handlers extends Partial<Record<OperationName, unknown>>>(
  member: StatusPort & LoadPort,
  handlers: Handlers,
): Handlers =>
  Object.fromEntries(
    Object.entries(handlers).map(([name, handler]) => [
      name,
      schedule(member, name as OperationName, handler as Handler),
    ]),
  ) as Handlers;
