import { httpCall, routeOf } from '@concordat/api/routes';
import { httpExchange, quickFetch } from '@concordat/client/internal';

// Discovery runs before most commands, so these probes use neither the API's schemas nor `fetch`. Loading either takes
// longer than a read of the shared state. A probe only selects an address: the command checks the responses itself.

const TIMEOUT_MS = 1_000;

/** The optional settings of a probe. */
export interface ProbeOptions {
  readonly ca?: string | undefined;
  /** Uses a route that needs no role. */
  readonly isPublic?: boolean;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** Returns one field of a member's response, or undefined if the request fails. */
async function probe(
  url: string,
  operation: string,
  field: string,
  token?: string,
  { ca, ...limits }: ProbeOptions = {},
): Promise<unknown> {
  const sent = { call: httpCall(routeOf(operation), {}), timeoutMs: TIMEOUT_MS, token: token || undefined, ...limits };
  try {
    const { status, text } = await httpExchange(quickFetch(ca), url, sent);
    return status === 200 || status === 503
      ? (JSON.parse(text) as Readonly<Record<string, unknown>>)[field]
      : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the swarm id that the member at `url` reports, or undefined if the request fails. */
export async function swarmIdAt(url: string, token?: string, options?: ProbeOptions): Promise<string | undefined> {
  const id = await probe(
    url,
    options?.isPublic === true ? 'get_health' : 'get_cluster_status',
    'swarm_id',
    token,
    options,
  );
  return typeof id === 'string' ? id : undefined;
}

/** Returns true if the member at `url` reports that it is ready. */
export const isReadyAt = async (url: string, token?: string, options?: ProbeOptions): Promise<boolean> =>
  (await probe(url, 'get_readiness', 'ready', token, options)) === true;
