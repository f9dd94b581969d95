import { type Bus } from '@concordat/nats';
import { subjectsOf, utf8Bytes, utf8Text } from '@concordat/protocol';

/** The interval between two requests for one peer's health. */
export const REQUEST_INTERVAL_MS = 3_000;
const REQUEST_TIMEOUT_MS = 2_000;

/**
 * Requests a peer's health. Resolves with undefined if no JSON response arrives. The response is not signed, so the caller
 * must validate each field, and may use it only in messages for the operator.
 */
export async function peerHealth(
  bus: Pick<Bus, 'request'>,
  swarm: string,
  node: string,
): Promise<Readonly<Record<string, unknown>> | undefined> {
  const subject = subjectsOf(swarm).api('health', node);
  try {
    const { bytes } = await bus.request(subject, utf8Bytes('{}'), { timeoutMs: REQUEST_TIMEOUT_MS });
    return (JSON.parse(utf8Text(bytes)) as Record<string, unknown> | null) ?? undefined;
  } catch {
    return undefined;
  }
}
