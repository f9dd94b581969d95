import { verifierPrimitives } from '@concordat/crypto';
import type { Genesis } from '@concordat/protocol';
import type { ConnectOptions } from './connect';
import { SwarmError } from './errors';
import { createHttpLink } from './links/create-http-link';
import { quickFetch } from './links/quick-fetch';
import { createSignedAccess } from './signed-access';
import { noSocket } from './state-client';
import { trustOf } from './trust-of';
import type { VerifiedLog } from './verified-log';

/** Runs `read` with verified access to the history of a swarm, over HTTP. It needs no signing key. */
export async function withHistory<T>(
  genesis: Genesis,
  options: Omit<ConnectOptions, 'genesis'>,
  read: (log: Pick<VerifiedLog, 'history'>) => Promise<T>,
): Promise<T> {
  const trust = trustOf(genesis, verifierPrimitives(genesis.table.signatureScheme), options);
  const link = createHttpLink(options, trust, (ca) => ({ fetch: quickFetch(ca), openSocket: noSocket }));
  const closed = new AbortController();
  try {
    return await read(createSignedAccess(link, trust, closed.signal).log);
  } finally {
    closed.abort(new SwarmError('the client is closed'));
    await link.close();
  }
}
