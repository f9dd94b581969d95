import { verifierPrimitives } from '@concordat/crypto';
import { epoch, sequence } from '@concordat/protocol';
import { Proofs } from '../swarm/proofs';
import { EpochHistory } from '../testing/epoch-history';
import { settled } from '../testing/fake-time';
import { HISTORY, StateLink } from '../testing/state-link';
import type { EpochStore } from './epoch-cache';
import type { AskForChanges } from './epoch-chain';
import { type EpochChangeJson, epochChangeToJson } from './epoch-chain-format';
import type { EpochTrust } from './known-epochs';

const NEWEST = 20;
const SIGNERS = 4;
const history = new EpochHistory();
for (let next = 4; next <= NEWEST; next++)
  history.epochs.add(
    history.change({ ...history.epochs.newest.table, epoch: epoch(next), baseSequence: sequence(32 * next) }),
  );
const { changes: CHANGES } = history.chain();
/** A valid chain whose epoch 2 differs from that of `history`. */
const FORK = [
  ...CHANGES.slice(0, 1),
  epochChangeToJson(
    history.change({ ...history.committee(2).table, baseSequence: sequence(72) }),
    history.committee(1),
  ),
];

const records = new Map<string, string>();
const epochStore: EpochStore = { read: (name) => records.get(name), write: (name, text) => records.set(name, text) };
const work = { downloaded: 0, signatures: 0 };
beforeEach(() => records.clear());

const memberWith =
  (all: readonly unknown[], of = history): AskForChanges =>
  (after) => {
    const changes = all.slice(after, after + 16);
    work.downloaded += changes.length;
    return Promise.resolve({ ...of.chain(0, 0), changes });
  };

/** Starts a client, which fetches the epochs of one member. `work` then counts for this client. */
async function start(ask = memberWith(CHANGES), trust: Partial<EpochTrust> = {}): Promise<Proofs> {
  Object.assign(work, { downloaded: 0, signatures: 0 });
  const native = verifierPrimitives('ed25519');
  const verifySignature: typeof native.verifySignature = (...signed) => {
    work.signatures++;
    return native.verifySignature(...signed);
  };
  const primitives = { ...native, verifySignature };
  const proofs = new Proofs({ genesis: history.genesis, primitives, epochStore, ...trust }, ask);
  await proofs.reach(Infinity);
  return proofs;
}

describe('a client that finds the record of an earlier client', () => {
  it('downloads two epochs and verifies no signature', async () => {
    await start();
    expect(work.downloaded).toBe(NEWEST);
    expect((await start()).epochs.newest.hash).toBe(history.epochs.newest.hash);
    expect(work).toEqual({ downloaded: 2, signatures: 0 });
  });

  it('verifies only the epochs that an interrupted client did not reach', async () => {
    await start((after) => (after === 0 ? memberWith(CHANGES)(after) : Promise.reject(new Error('timeout'))));
    await start();
    expect(work).toEqual({ downloaded: 6, signatures: 4 * SIGNERS });
    await start();
    expect(work.signatures).toBe(0);
  });

  const moved = (change: EpochChangeJson): object => ({ ...change, table: { ...change.table, clients_max: 77 } });
  const restated = (fields: object) => (change: EpochChangeJson) => ({
    ...change,
    checkpoint: { ...change.checkpoint, ...fields },
  });
  it.each([
    ['newest table', NEWEST, moved],
    ['previous table', NEWEST - 1, moved],
    ['first state', NEWEST, restated({ state_digest: '6'.repeat(64) })],
    ['first sequence', NEWEST, restated({ sequence: 8 })],
  ])('rejects a forged %s', async (_, forged, forge) => {
    await start();
    const { epochs } = await start(memberWith(CHANGES.map((each, at) => (at + 1 === forged ? forge(each) : each))));
    expect(epochs.newest.epoch).toBe(16);
  });

  it('ignores a record that was copied from another swarm of the same name', async () => {
    await start();
    const other = new EpochHistory('b');
    const copied = { ...epochStore, read: () => [...records.values()][0] };
    const { epochs } = await start(memberWith(CHANGES, other), { genesis: other.genesis, epochStore: copied });
    expect(epochs.newest.epoch).toBe(0);
  });

  it('follows a swarm that was restored to an earlier epoch, and does not return to the abandoned chain', async () => {
    await start();
    const proofs = await start(memberWith(FORK));
    await expect(proofs.learnFrom(memberWith(CHANGES), () => undefined)).rejects.toThrow('the epoch chain is invalid');
    expect(proofs.epochs.newest.table).toMatchObject({ epoch: 2, baseSequence: 72 });
    await start(memberWith(FORK));
    expect(work.signatures).toBe(0);
  });

  it('never skips a table that contradicts its pin', async () => {
    const pin = { epoch: 2, tableHash: history.committee(2).hash };
    await start(undefined, { pin });
    expect((await start(undefined, { pin })).pinError).toBeUndefined();
    expect(work.signatures).toBe(0);
    for (let starts = 0; starts < 2; starts++) {
      const { pinError } = await start(undefined, { pin: { epoch: 2, tableHash: 'f'.repeat(64) } });
      expect(pinError?.message).toContain('not the pinned');
    }
  });

  it('verifies certificates of skipped epochs, and fetches those epochs once', async () => {
    await start();
    const proofs = await start();
    const check = async (of: number, options = {}): Promise<number> => {
      const certificate = history.decision(of, options);
      return (await proofs.check(certificate, certificate.proposal_id)).epoch;
    };
    expect(await Promise.all([check(0), check(2)])).toEqual([0, 2]);
    await expect(check(0, { at: 33 })).rejects.toThrow('too late for epoch 0');
    expect([work.downloaded, proofs.epochs.newest.epoch]).toEqual([2 + NEWEST, NEWEST]);
  });

  it.each([{ signed_epoch: 1 }, { epoch: 1, signed_epoch: NEWEST }])(
    'fetches the epochs of the ballot %j',
    async (ballot) => {
      await start();
      const { epochs } = await (await start()).acrossNewest(ballot);
      expect(epochs?.of(epoch(1))?.hash).toBe(history.committee(1).hash);
    },
  );

  it('rejects skipped epochs that do not lead to the recorded one', async () => {
    await start(memberWith(CHANGES.slice(0, 3)));
    const proofs = await start((after) => memberWith(after === 0 ? FORK : CHANGES.slice(0, 3))(after));
    await expect(proofs.acrossNewest({ epoch: 1 })).rejects.toThrow('does not lead to the verified epoch 2');
  });

  it.each(['', '\0\0', '1 a', '20 ', '999999999999999 a', '-3 a'])('replaces the damaged record %j', async (text) => {
    await start();
    for (const name of records.keys()) records.set(name, text);
    expect((await start()).epochs.newest.epoch).toBe(NEWEST);
    await start();
    expect(work.signatures).toBe(0);
  });

  it('verifies all epochs if the store fails', async () => {
    const fail = (): never => {
      throw new Error('read-only file system');
    };
    expect((await start(undefined, { epochStore: { read: fail, write: fail } })).epochs.newest.epoch).toBe(NEWEST);
  });
});

describe('a second client of the shared state', () => {
  let link: StateLink;
  beforeEach(async () => {
    jest.useFakeTimers();
    link = Object.assign(new StateLink(), { epoch: 3, epochStore });
    await settled(link.client().state.put('a', '1'));
    link.surveyed.length = 0;
    link.asked.length = 0;
  });
  afterEach(() => jest.useRealTimers());

  it('asks no member for the oldest epochs', async () => {
    expect((await settled(link.client().state.get('a', { read: 'proven' }))).entry?.value).toBe('1');
    const afters = [...link.surveyed, ...link.asked].map(({ question }) => Number(question['after'] ?? Infinity));
    expect(Math.min(...afters)).toBe(1);
  });

  it('still needs a quorum to confirm the recorded epoch', async () => {
    for (const member of [0, 1, 2, 3])
      link.surveyConduct[member] = ({ question: { nonce, after } }) =>
        Promise.resolve(nonce === undefined ? HISTORY.chain(Number(after)) : link.confirm(nonce, 3, [0, 1]));
    await expect(settled(link.client().confirmedEpoch({ timeoutMs: 500 }))).rejects.toThrow(
      'no quorum has confirmed that epoch 3',
    );
  });
});
