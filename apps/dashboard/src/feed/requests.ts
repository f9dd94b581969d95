import type { AnswerOf, RequestOf, ServedBy } from '@concordat/api';
import { httpCall, routeOf } from '@concordat/api/routes';

const TIMEOUT_MS = 4_000;

/** One origin can serve several swarms under different paths, and each must receive only its own token. */
const tokenKey = (): string => `concordat.token ${location.pathname}`;

/** An error response from the server. */
export class Refused extends Error {
  override readonly name = 'Refused';
  constructor(
    readonly status: number,
    message: string,
    readonly code?: string,
  ) {
    super(message);
  }
}

/** The error page of a proxy, which is not JSON. It is no refusal, because the server may have received the request. */
export class ProxyError extends Error {
  constructor(readonly status: number) {
    super(`the server or its proxy responded with status ${status}`);
  }
}

/** Returns this tab's access token, or undefined if it has none. */
export const accessToken = (): string | undefined => sessionStorage.getItem(tokenKey()) ?? undefined;

/** Stores an access token until the tab is closed. */
export const keepAccessToken = (token: string): void => sessionStorage.setItem(tokenKey(), token);

/**
 * Sends a request to the server of this page. Rejects with `Refused` for an error response, and with another error if
 * there is no response.
 */
export async function ask<N extends ServedBy<'page'>>(
  name: N,
  request: RequestOf<N>,
  timeoutMs?: number,
): Promise<AnswerOf<N>> {
  const { path, body: order } = httpCall(routeOf(name), request);
  const waitMs = timeoutMs ?? (order === undefined ? TIMEOUT_MS : 5 * TIMEOUT_MS);
  // The URL is relative, because a reverse proxy may serve the page under a path.
  return (await send(`.${path}`, order, accessToken(), waitMs)) as AnswerOf<N>;
}

/** Sends a GET request, or a POST request if `order` is defined. Rejects like `ask`. */
export async function send(
  url: string,
  order: unknown,
  token: string | undefined,
  timeoutMs: number,
): Promise<unknown> {
  const response = await fetch(url, {
    signal: AbortSignal.timeout(timeoutMs),
    headers: {
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      ...(order === undefined ? {} : { 'content-type': 'application/json' }),
    },
    ...(order === undefined ? {} : { method: 'POST', body: JSON.stringify(order) }),
  });
  if (response.ok) return response.json();
  const { error } = (await response.json().catch(() => {
    throw new ProxyError(response.status);
  })) as { readonly error?: { readonly code?: string; readonly message?: string } };
  throw new Refused(response.status, error?.message ?? `status ${response.status}`, error?.code);
}
