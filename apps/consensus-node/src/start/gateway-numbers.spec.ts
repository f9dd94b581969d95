import { Ledger } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import { STANDARD_MODULES } from '@concordat/modules';
import {
  type Authentic,
  createBatch,
  createEpochTable,
  encodeEnvelopeBody,
  Epochs,
  type Genesis,
  millis,
  nodeId,
  OUTCOMES,
  assembleEnvelope,
  sequence,
  view,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { firstGatewayNumber, type GatewayOfFolder } from './gateway-numbers';

const NOW = millis(1_700_000_000_000);
const keyOf = (n: number) => new Uint8Array(32).fill(n);
const members = [1, 2, 3, 4].map((n) => ({ nodeId: nodeId(`n${n}`), publicKey: keyOf(n) }));
const table = createEpochTable({ members });

const gateway = (node: string, key: number): GatewayOfFolder => ({
  genesis: { table } as Genesis,
  nodeId: nodeId(node),
  keys: { key: { scheme: 'ed25519', publicKey: keyOf(key) } as GatewayOfFolder['keys']['key'] },
});

const envelopeOf = (firstNonce: bigint, count: number): Authentic => {
  const request = {
    value: Uint8Array.of(0x31),
    category: 'general',
    priority: 'normal',
    proposer: '',
    metadata: new Uint8Array(0),
    expiresAt: millis(NOW + 1_000),
  } as const;
  const signer = { kind: 'gateway', nodeId: nodeId('n1'), acceptedView: view(0) } as const;
  const body = { signer, firstNonce, requests: Array.from({ length: count }, () => request) };
  return assembleEnvelope(nativeHash, body, encodeEnvelopeBody(body), new Uint8Array(64)) as Authentic;
};

describe('the request counter of a member that signs requests on behalf of keyless clients', () => {
  it('starts at 1 if the member still has the signing key listed in the genesis file', () => {
    expect(firstGatewayNumber(gateway('n1', 1), NOW)).toBe(1n);
  });

  it('restarts above all earlier values after data loss and a key change, so new requests are not dropped as duplicates', () => {
    const epochs = new Epochs(nativeHash, table);
    const executionVerifier = { verify: () => false, possesses: () => false, proves: () => false };
    const ledger = new Ledger({
      hash: nativeHash,
      swarmId: ZERO_DIGEST,
      epochs,
      committee: epochs.newest,
      executionVerifier,
      modules: STANDARD_MODULES,
    });
    const execute = (at: number, envelope: Authentic) =>
      new Set(ledger.execute(sequence(at), createBatch(nativeHash, NOW, [envelope])).outcomes);
    expect(execute(1, envelopeOf(1n, 300))).toEqual(new Set([OUTCOMES.decided]));
    const first = firstGatewayNumber(gateway('n1', 77), NOW);
    expect(execute(2, envelopeOf(first, 10))).toEqual(new Set([OUTCOMES.decided]));
  });

  it("starts at a value derived from the clock if the member is not one of the cluster's founding members", () => {
    const first = firstGatewayNumber(gateway('n5', 5), NOW);
    expect(first).toBe(1_700_000_000_000_000n);
    // A gateway's first request number grows by one million for each second of clock time. A gateway cannot use that
    // many numbers per second, so a later start never reuses a number.
    expect(firstGatewayNumber(gateway('n5', 6), millis(NOW + 1_000))).toBe(first + 1_000_000n);
  });
});
