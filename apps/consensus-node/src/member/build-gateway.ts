import { readJson } from '@concordat/client/internal';
import { type ReplicaHost } from '@concordat/replica-host';
import { OBSERVER, wireLimits } from '@concordat/protocol';
import { Gateway, type GatewayPorts, packLimits, type ProposalLookup, type Proposals } from '@concordat/gateway';
import { type NodeSettings } from '../config/swarm-settings';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type MemberRuntime } from './epoch-runtime';

/** The parts of the member to which a gateway is connected. */
export interface GatewayParts extends Pick<GatewayPorts, 'now' | 'endOfTurn' | 'drawNonces' | 'admits' | 'checkDisk'> {
  readonly identity: SwarmIdentity;
  readonly settings: Pick<NodeSettings, 'replica'>;
  /** Returns the host, which may be created after the gateway. */
  readonly host: () => Pick<ReplicaHost<Uint8Array, MemberRuntime>, 'runtime' | 'submit'>;
  readonly proposals: Proposals;
  readonly lookup: ProposalLookup;
}

const PENDING_PROPOSALS_MAX = 10_000;

function isJson(bytes: Uint8Array, shape: 'value' | 'object'): boolean {
  const reading = readJson(bytes);
  if (!reading.ok || shape === 'value') return reading.ok;
  return typeof reading.value === 'object' && reading.value !== null && !Array.isArray(reading.value);
}

/** Builds this member's gateway. */
export function buildGateway(options: GatewayParts): Gateway {
  const { identity, settings, host, proposals, lookup, drawNonces, admits } = options;
  // The gateway's limits are the same in all epochs, so the genesis table is sufficient.
  const { table } = identity.genesis;
  const limits = {
    ...packLimits(table, wireLimits(table).envelopeBytesMax, settings.replica.batchSize),
    nonceWindow: table.nonceWindow,
    pendingMax: PENDING_PROPOSALS_MAX,
  };
  return new Gateway(identity.nodeId, proposals, limits, {
    now: options.now,
    endOfTurn: options.endOfTurn,
    drawNonces,
    sign(body) {
      const { signer, messageVerifier, self } = host().runtime;
      const envelope = signer.signEnvelope(body);
      // Let the verifier skip the signature check for this member's own envelope. Do not do this on an observer: its
      // key is not in the member table, so its envelopes are invalid.
      if (self !== OBSERVER) messageVerifier.trustOwn(envelope);
      return envelope;
    },
    openEnvelope: (bytes, decoded) => host().runtime.messageVerifier.verifyEnvelopeBytes(bytes, decoded),
    isJson,
    submit: (envelope, answer) => host().submit(envelope, answer),
    executionOf: (envelope) => lookup.executionOf(envelope),
    state: () => host().runtime.replica.state(),
    admits,
    checkDisk: options.checkDisk,
  });
}
