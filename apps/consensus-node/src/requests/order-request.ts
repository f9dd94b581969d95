import { isRejection, type Category, type Priority } from '@concordat/protocol';
import { type Gateway, type Proposals } from '@concordat/gateway';
import { type MemberLogger } from '../telemetry/member-log';

/**
 * Submits a request that this member itself originates. Resolves when this member has executed the request, or on
 * timeout. Never rejects, so the caller must check whether the request is in the log, and submit it again if it is not.
 */
export type OrderRequest = (category: Category, value: Uint8Array, priority?: Priority) => Promise<void>;

/** The timeout for ordering a request that this member itself originates. */
const ORDER_TIMEOUT_MS = 10_000;

/** The dependencies of createOrder. */
export interface OrderPorts {
  readonly gateway: Pick<Gateway, 'propose'>;
  readonly proposals: Pick<Proposals, 'executionOf'>;
  /** The monotonic clock. */
  readonly monotonicMs: () => number;
  readonly logger: Pick<MemberLogger, 'warn'>;
}

/** Returns a function that submits requests that this member itself originates, such as lease expiry votes. */
export const createOrder =
  ({ gateway, proposals, monotonicMs, logger }: OrderPorts): OrderRequest =>
  async (category, value, priority = 'normal') => {
    try {
      const accepted = await gateway.propose({
        ...{ value, category, priority, proposer: '', metadata: new Uint8Array(0) },
        timeoutMs: ORDER_TIMEOUT_MS,
      });
      if (!isRejection(accepted)) await proposals.executionOf(accepted.submission, monotonicMs() + ORDER_TIMEOUT_MS);
    } catch (error) {
      logger.warn({ err: error, category }, "submitting the member's own request failed");
    }
  };
