import { type IncomingMessage } from 'node:http';
import { AuthFile } from './auth-file';
import { isRefusal, StatusError } from './http-errors';
import { exchange, type Exchange, isEventStream, textsOf } from './http-exchange';
import { type HeaderValues } from './http-headers';

export interface EndpointRequest extends Exchange {
  /** True if it does no harm when the server processes the request twice. */
  readonly isRepeatable: boolean;
}

export interface EndpointOptions {
  readonly authFile?: string | undefined;
  /** The statuses and JSON-RPC error codes that the server returns only before it runs a tool. */
  readonly refusalCodes?: readonly number[] | undefined;
}

const REDIRECTS = [301, 302, 303, 307, 308];
const REDIRECTS_MAX = 5;
const ERROR_BODY_MS = 2000;

const isMcpContent = (response: IncomingMessage): boolean =>
  isEventStream(response) || /^application\/json/i.test(response.headers['content-type'] ?? '');

/** Reads as much of an error as arrives in time. Its status remains valid if the body breaks off. */
async function errorTexts(response: IncomingMessage): Promise<readonly string[]> {
  const timer = setTimeout(() => response.destroy(), ERROR_BODY_MS);
  const texts: string[] = [];
  try {
    for await (const text of textsOf(response, { retryMs: 0 })) texts.push(text);
    return texts;
  } catch {
    return texts;
  } finally {
    clearTimeout(timer);
  }
}

/** The server's address and credentials. No request leaves the origin of that address. */
export class HttpEndpoint {
  readonly refusalCodes: readonly number[];
  private readonly authFile: AuthFile | undefined;
  /**
   * Status 302 or 303 may also follow a processed request, so only a repeatable request follows it. Other requests go
   * directly to the address at which that request ended.
   */
  private found: URL | undefined;

  constructor(
    private readonly url: URL,
    private readonly headers: HeaderValues,
    { authFile, refusalCodes = [] }: EndpointOptions,
  ) {
    this.refusalCodes = refusalCodes;
    this.authFile = authFile === undefined ? undefined : new AuthFile(authFile);
  }

  /** Resolves with a successful response. Rejects with an UpstreamError. */
  async request(request: EndpointRequest): Promise<IncomingMessage> {
    const accept = 'application/json, text/event-stream';
    const headers = { ...this.headers, ...this.authFile?.headers(), accept, ...request.headers };
    let url = request.isRepeatable ? this.url : (this.found ?? this.url);
    let isFound = false;
    for (let redirects = 0; ; redirects++) {
      const response = await exchange(url, { ...request, headers });
      const { statusCode = 0 } = response;
      if (statusCode < 300) {
        if (request.isRepeatable && request.method === 'POST' && isMcpContent(response))
          this.found = isFound ? url : undefined;
        return response;
      }
      const mayFollow = request.isRepeatable || isRefusal(response);
      if (!REDIRECTS.includes(statusCode) || !mayFollow) throw await this.errorOf(response);
      response.destroy();
      url = this.redirected(url, response, redirects);
      isFound ||= !isRefusal(response);
    }
  }

  private redirected(from: URL, response: IncomingMessage, redirects: number): URL {
    const { location } = response.headers;
    const refusal = (problem: string): StatusError =>
      new StatusError(response, {
        advice: `${problem}. Pass the final address as --url, and check its trailing slash`,
      });
    if (location === undefined || !URL.canParse(location, from.href))
      throw refusal('the redirect has no valid address');
    if (redirects >= REDIRECTS_MAX) throw refusal(`it redirects more than ${REDIRECTS_MAX} times`);
    const target = new URL(location, from);
    if (target.origin !== this.url.origin) throw refusal('it redirects to another scheme, host or port');
    return Object.assign(target, { username: this.url.username, password: this.url.password });
  }

  private async errorOf(response: IncomingMessage): Promise<StatusError> {
    const { authFile, refusalCodes } = this;
    const texts = await errorTexts(response);
    response.destroy();
    if (authFile === undefined || response.statusCode !== 401)
      return new StatusError(response, { texts, refusalCodes });
    const advice = authFile.problem ?? 'refresh the credentials in --auth-file';
    return new StatusError(response, { texts, advice, isTransient: true });
  }
}
