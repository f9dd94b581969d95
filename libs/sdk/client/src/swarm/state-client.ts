import { nativeHash, signatureSuite } from '@concordat/crypto';
import type { Genesis } from '@concordat/protocol';
import { callLimitsOf } from '../state/channel';
import type { ConnectOptions } from './connect';
import { SwarmError } from './errors';
import { createHttpLink } from './links/create-http-link';
import { call } from './links/link';
import { quickFetch } from './links/quick-fetch';
import { isBrokerUrl } from './links/member-address';
import type { OpenSocket } from './live-frames';
import { createSignedAccess } from './signed-access';
import { createStateFeatures } from './state-features';
import type { SwarmClient } from './swarm-client';
import { trustOf } from './trust-of';

/** The part of a SwarmClient that serves keys, leases, locks, tickets and applications. */
export type StateClient = Pick<
  SwarmClient,
  'state' | 'tickets' | 'changes' | 'clients' | 'apps' | 'app' | 'confirmedEpoch' | 'call' | 'close'
>;

/** Stands in for the WebSocket of a client that follows no live events. */
export const noSocket: OpenSocket = () => {
  throw new TypeError('a StateClient does not follow live events');
};

/**
 * Creates a client that signs and verifies exactly like the client of `connect`, for a program that must start quickly.
 * It imports no NATS client, WebSocket or pairing curve.
 *
 * Returns undefined for a broker address or a swarm with aggregate certificates, both of which need `connect`. A swarm
 * keeps the certificate form of its genesis in every epoch.
 */
export function createStateClient(genesis: Genesis, options: Omit<ConnectOptions, 'genesis'>): StateClient | undefined {
  const urls = [options.servers ?? []].flat();
  if (
    urls.length + (options.members?.length ?? 0) === 0 ||
    urls.some(isBrokerUrl) ||
    genesis.table.certificateForm !== 'signature-list'
  )
    return undefined;
  const suite = signatureSuite(genesis.table.signatureScheme);
  const trust = trustOf(genesis, { hash: nativeHash, verifySignature: suite.verify.bind(suite) }, options);
  const link = createHttpLink(options, trust, (ca) => ({ fetch: quickFetch(ca), openSocket: noSocket }));
  const closed = new AbortController();
  const { stateParts, confirmer, proofs } = createSignedAccess(link, trust, closed.signal);
  const features = createStateFeatures(stateParts);
  confirmer.start();
  return {
    ...features,
    async confirmedEpoch(limits = {}) {
      await confirmer.confirmed(callLimitsOf(limits));
      const { epoch, hash } = proofs.epochs.newest;
      return { epoch, tableHash: hash };
    },
    call: (name, ...rest) => call(link, name, ...rest),
    close: () =>
      features.close(() => {
        closed.abort(new SwarmError('the client is closed'));
        return link.close();
      }),
  };
}
