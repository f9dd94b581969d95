import { createClientSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { RefusedRequest } from '../ask-members';
import { settled } from '../testing/fake-time';
import { HISTORY } from '../testing/state-link';
import { SwarmClient } from './swarm-client';
import { VerifiedLog } from './verified-log';

type Response = (after: number) => unknown;

const current: Response = (after) => HISTORY.chain(after);
/** The member knows only epoch 1. */
const lagging: Response = (after) => HISTORY.chain(after, Math.max(0, 1 - after));
const leaving: Response = () => Promise.reject(new RefusedRequest(503, 'LEAVING', 'leaving'));

let epochs: Response;
let client: SwarmClient;
let certificate: ReturnType<typeof HISTORY.decision>;

beforeEach(() => {
  jest.useFakeTimers();
  jest.spyOn(VerifiedLog.prototype, 'checkOutcome').mockResolvedValue();
  const ask = async (_: string, { after }: { after?: number }): Promise<unknown> =>
    after === undefined
      ? { status: 'decided', proposal_id: certificate.proposal_id, certificate }
      : await epochs(after);
  const suite = signatureSuite('ed25519');
  const { privateKey } = suite.generate();
  const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: HISTORY.swarmId });
  const trust = { genesis: HISTORY.genesis, primitives: verifierPrimitives('ed25519'), signer };
  client = new SwarmClient({ link: { ask } as never, trust });
});
afterEach(() => jest.useRealTimers());

async function epochOfDecision(epoch: number, signal?: AbortSignal): Promise<number> {
  certificate = HISTORY.decision(epoch);
  return (await client.decision(certificate.proposal_id, { signal })).certificate.epoch;
}

describe('a decision of an epoch that the client does not know yet', () => {
  it('is verified if the client has fetched the previous epoch a moment ago', async () => {
    epochs = lagging;
    expect(await epochOfDecision(1)).toBe(1);
    epochs = current;
    expect(await settled(epochOfDecision(2))).toBe(2);
  });

  it.each([
    ['lags', lagging],
    ['is shutting down', leaving],
  ])('is verified if the member that first gets the request for epochs %s', async (_, first) => {
    epochs = first;
    setTimeout(() => (epochs = current), 1_000);
    expect(await settled(epochOfDecision(2))).toBe(2);
  });

  it('is rejected after two seconds if no member proves that epoch', async () => {
    epochs = lagging;
    const startMs = performance.now();
    await expect(settled(epochOfDecision(2))).rejects.toThrow('epoch 2 is unknown to the verifier');
    expect(performance.now() - startMs).toBe(2_000);
  });

  it("is rejected with the signal's reason if the signal aborts meanwhile", async () => {
    epochs = lagging;
    const controller = new AbortController();
    setTimeout(() => controller.abort(new Error('stopped')), 500);
    await expect(settled(epochOfDecision(2, controller.signal))).rejects.toThrow('stopped');
  });
});
