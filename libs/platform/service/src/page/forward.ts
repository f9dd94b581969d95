import { ApiError } from '@concordat/api';

/** Waits for another service's response. Its error is passed on unchanged. Without a response, throws `silence()`. */
export async function forward(asking: Promise<unknown>, silence: () => ApiError): Promise<unknown> {
  try {
    return await asking;
  } catch (thrown) {
    if (thrown instanceof ApiError) throw thrown;
    const { status, code = 'REFUSED', message = code } = thrown as Partial<ApiError>;
    throw status === undefined ? silence() : new ApiError(status, code, message);
  }
}
