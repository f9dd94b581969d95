import { type AnswerOf, ApiError } from '@concordat/api';
import { askMembers, RefusedRequest } from '@concordat/client';
import { noOrchestrator } from '@concordat/client/internal';
import { type Bus, BusRequestError } from '@concordat/nats';

type SecurityStatus = AnswerOf<'get_security_status'>;

/** Fetches the security status from any orchestrator. Rejects with an ApiError. */
export type AskOrchestrator = () => Promise<SecurityStatus>;

/** The orchestrator itself waits up to 3 s for members that are down. */
const ANSWER_TIMEOUT_MS = 4_000;

function refusalFor(thrown: unknown): unknown {
  // Clients try another member after NO_QUORUM, but not after NO_ORCHESTRATOR.
  if (thrown instanceof BusRequestError && thrown.code === 'unavailable')
    return new ApiError(503, 'NO_QUORUM', 'this member is not connected to the broker: ask another member');
  if (thrown instanceof BusRequestError)
    return new ApiError(503, 'NO_ORCHESTRATOR', noOrchestrator(thrown.code).reason);
  return thrown instanceof RefusedRequest ? new ApiError(thrown.status, thrown.code, thrown.reason) : thrown;
}

/**
 * Returns a function that forwards requests for the security status over the bus. Concurrent callers share one request,
 * so the readers of a member cannot overload the orchestrator.
 */
export function askOrchestrator(bus: Pick<Bus, 'request'>, swarm: string): AskOrchestrator {
  const ask = askMembers(bus, swarm);
  let pending: Promise<SecurityStatus> | undefined;
  const request = async (): Promise<SecurityStatus> => {
    try {
      return (await ask('protection.status', {}, { timeoutMs: ANSWER_TIMEOUT_MS })) as SecurityStatus;
    } catch (thrown) {
      throw refusalFor(thrown);
    }
  };
  return () => (pending ??= request().finally(() => (pending = undefined)));
}
