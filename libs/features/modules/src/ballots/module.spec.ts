import type { Ledger } from '@concordat/consensus';
import { Driver, envelopeOf, testCommittee, testLedger } from '@concordat/consensus/testing';
import { createBatch, portableHash, proposalId, type Committee, type Millis, type Sequence } from '@concordat/protocol';
import { BallotBench } from '../testing/ballots';
import { gateway } from '../testing/swarm-key';
import { encodeBallotRequest } from './ballot-request';
import { STANDARD_MODULES } from '../standard-modules';
import { ballotsModule } from './module';

const bench = new BallotBench();
const question = encodeBallotRequest(bench.question());
const asked = { nonce: 7n, count: 2, category: 'ballot', value: question, expiresAt: bench.time } as const;
const opening = envelopeOf('A', { ...asked, signer: gateway('node-0') });

/** Executes one batch with these envelopes, `laterMs` after the fixture's time. Returns the outcomes. */
function outcomes(ledger: Ledger, envelopes: ReturnType<typeof envelopeOf>[], laterMs = 0): number[] {
  const batch = createBatch(portableHash, (bench.time + laterMs) as Millis, envelopes);
  return [...ledger.execute((ledger.executed + 1) as Sequence, batch).outcomes];
}

it('the state machine stores each poll under the id of the request that opened it, and rejects malformed poll requests', () => {
  const ledger = testLedger(testCommittee(), STANDARD_MODULES);
  const before = ledger.encode().length;
  expect(outcomes(ledger, [opening])).toEqual([0, 0]);
  expect(ledger.moduleView(ballotsModule)?.all.map(({ id }) => id)).toEqual(
    [0, 1].map((index) => proposalId(opening, index)),
  );
  expect(ledger.encode().length).toBeGreaterThan(before + 2 * question.length);
  const again = testLedger(testCommittee(), STANDARD_MODULES);
  again.restore(ledger.encode());
  expect(again.encode()).toEqual(ledger.encode());
  expect(again.moduleView(ballotsModule)?.all).toHaveLength(2);
  const others = (['ballot', 'ballot_key'] as const).map((category) =>
    envelopeOf(category, { category, expiresAt: bench.time }),
  );
  expect(outcomes(ledger, others)).toEqual([4, 4]);
});

it('a request to open a poll does not open a second poll when it is replayed two days later', () => {
  const day = 24 * 3_600_000;
  const verdicts = [undefined, gateway('node-0')].map((signer) => {
    const ledger = testLedger(testCommittee(), STANDARD_MODULES);
    const opened = (laterMs: number): number[] => {
      const expiresAt = bench.time + laterMs;
      const again = envelopeOf('A', { ...asked, count: 1, expiresAt, ...(signer && { signer }) });
      return outcomes(ledger, [again], laterMs);
    };
    const first = opened(0);
    outcomes(ledger, [], 2 * day);
    ledger.checkpoint();
    return [...first, ...opened(2 * day)];
  });
  // Both of the client's requests are invalid. The gateway's second request is a duplicate.
  expect(verdicts).toEqual([
    [4, 4],
    [0, 1],
  ]);
});

it('a cluster whose members use RSA keys rejects a request to open a secret poll', () => {
  const members = testCommittee().table.members.map((member, index) => ({
    ...member,
    publicKey: new Uint8Array(294).fill(index + 1),
  }));
  const committee: Committee = testCommittee(4, { signatureScheme: 'rsa-pss-2048', members });
  const ledger = testLedger(committee, STANDARD_MODULES);
  expect(outcomes(ledger, [opening])).toEqual([4, 4]);
  expect(ledger.moduleView(ballotsModule)).toBeUndefined();
});

it.each(['swarm_key', 'ballot_key', 'log_head'] as const)(
  "a member rejects a client's request if only members may send that category of request (category: %s)",
  (category) => {
    const member = new Driver(1);
    const envelope = envelopeOf('A', { category });
    const effects = member.replica.step({ kind: 'submit', ...member.moment, envelope });
    const reason = `only members may submit requests of category ${category}`;
    expect(effects).toMatchObject([{ kind: 'refused', rejection: { code: 'inauthentic_request', reason } }]);
  },
);
