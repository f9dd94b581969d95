/** An error response from a member or guard. Use `code` to distinguish the cases. */
export class RefusedRequest extends Error {
  override readonly name = 'RefusedRequest';
  constructor(
    readonly status: number,
    /** The response's `error.code`, such as `RATE_LIMITED`. Empty if the response has none. */
    readonly code: string,
    message: string,
    /** The server's message, without the endpoint name that `message` starts with. */
    readonly reason = message,
    /** The response's `error.details`, unverified. After a `CONFLICT`, it contains the current entry. */
    readonly details?: unknown,
  ) {
    super(message);
  }
}
