import { RefusedRequest } from '../ask-members';
import { SignedChannel } from '../state/signed-channel';
import { StateError, unknownOutcome } from '../state/state-error';
import { UnsignedChannel } from '../state/unsigned-channel';
import { SwarmClient } from '../swarm/swarm-client';
import { linkWithApp } from '../testing/app-scene';
import { settled } from '../testing/fake-time';
import { OPERATOR, type StateLink } from '../testing/state-link';
import type { SwarmApp } from './types';

const CODE = `export const calls = { add(_, { store }) { store.put('n', (store.get('n') ?? 0) + 1); return store.get('n'); } };`;
const KEYED = { idempotencyKey: 'k', timeoutMs: 5000 };
const LOST = unknownOutcome(new RefusedRequest(503, 'NOT_EXECUTED', 'no result'));

let link: StateLink;
let app: SwarmApp;
const add = (): Promise<unknown> => settled(app.call('add', {}, KEYED));

beforeEach(() => {
  jest.useFakeTimers();
  link = linkWithApp(CODE);
  app = link.client(OPERATOR.privateKey).app('test');
});
afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

describe('a signed call with an idempotency key', () => {
  it('is repeated after an unknown outcome', async () => {
    await add();
    jest.spyOn(SignedChannel.prototype, 'execute').mockRejectedValueOnce(LOST).mockRejectedValueOnce(LOST);
    expect(await add()).toBe(1);
  });

  it('says at its timeout that a repeat is safe', async () => {
    jest.spyOn(SignedChannel.prototype, 'execute').mockRejectedValue(LOST);
    await expect(add()).rejects.toThrow('safe to repeat it with the same idempotency key (NOT_EXECUTED');
  });

  it.each([
    ['UNKNOWN_OUTCOME', 'APP_ERROR'],
    ['KEY_REUSED', 'KEY_REUSED'],
  ] as const)('ends with %s if its repeat fails with %s', async (code, ofRepeat) => {
    const execute = jest.spyOn(SignedChannel.prototype, 'execute');
    execute.mockRejectedValueOnce(LOST).mockRejectedValueOnce(new StateError(ofRepeat, 'refused'));
    await expect(add()).rejects.toMatchObject({ code, message: expect.stringContaining('refused') as string });
  });

  it('runs in the order of the calls of its turn', async () => {
    const calls = [app.call('add', {}, KEYED), app.call('add'), app.call('add', {}, { idempotencyKey: 'other' })];
    expect(await settled(Promise.all(calls))).toEqual([1, 2, 3]);
  });

  it('is rejected before any request if the signing key is temporary', async () => {
    const execute = jest.spyOn(SignedChannel.prototype, 'execute');
    app = link.client().app('test');
    await expect(add()).rejects.toThrow(/^idempotencyKey: requires a stored signing key.*`keyFile`/);
    expect(execute).not.toHaveBeenCalled();
  });

  it('is rejected if the option is misspelled', async () => {
    const options = { timeoutMs: 5000, idempotency_key: 'k' };
    await expect(settled(app.call('add', {}, options))).rejects.toThrow(/^idempotency_key: .*idempotencyKey/);
  });
});

it('does not send an unsigned call whose repeat could reach another party', async () => {
  const rules = { revision: 1, owners_by_party: true };
  const execute = jest.spyOn(UnsignedChannel.prototype, 'execute').mockResolvedValue(rules);
  app = new SwarmClient({ link }).app('test');
  await expect(add()).rejects.toThrow('belongs to one party');
  expect(execute.mock.calls.map(([{ op }]) => op)).toEqual(['get_quotas']);
});
