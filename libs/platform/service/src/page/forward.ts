import { ApiError } from '@concordat/api';

type Refusal = Partial<ApiError> & { readonly reason?: string };

/** Waits for another service's response. Its error is passed on unchanged. Without a response, throws `silence()`. */
export async function forward(asking: Promise<unknown>, silence: () => ApiError): Promise<unknown> {
  try {
    return await asking;
  } catch (thrown) {
    if (thrown instanceof ApiError) throw thrown;
    // The `message` of a refusal over NATS begins with the endpoint, which means nothing to a reader of the page.
    const { status, code = 'REFUSED', message = code, reason = message } = thrown as Refusal;
    throw status === undefined ? silence() : new ApiError(status, code, reason);
  }
}
