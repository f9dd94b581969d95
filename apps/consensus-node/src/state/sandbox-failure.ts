import { ApiError } from '@concordat/api';
import { SandboxFailure } from '@concordat/shared-state';

/** After a status of 500, a client would order its query, and the same failure would then stop the member. */
export const sandboxFailed = (): ApiError =>
  new ApiError(503, 'SANDBOX_FAILED', "a member's sandbox failed while it ran the query: try another member");

/** Returns whether the sandbox has failed at this member, or at too many others. */
export const isSandboxFailure = (error: unknown): boolean =>
  error instanceof SandboxFailure || (error instanceof ApiError && error.code === 'SANDBOX_FAILED');
