import 'reflect-metadata';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { OUTCOMES, reject } from '@concordat/protocol';
import {
  attestedBytes,
  isAttested,
  type Question,
  type StateRequest,
  isFailure,
  withoutUnsignedMessage,
} from '@concordat/shared-state';
import { until } from '@concordat/until';
import { ATTEST_WAIT_MS } from '../state/attestation-groups';
import { OPERATOR } from '../testing/fake-member';
import { refused, type StateAnswer, StateCalls, stateEnvelope } from '../testing/state-calls';

let calls: StateCalls;
beforeEach(async () => (calls = await StateCalls.open()));
afterEach(() => calls.close());

const PUT = { op: 'put', key: 'a', value: 'v' } as const;
const submit = (...requests: StateRequest[]) => calls.ask('state/submit', stateEnvelope(calls.member, requests).body);
const setLimit = (bytes: number) =>
  calls.ask(
    'state/submit',
    stateEnvelope(calls.member, [{ op: 'set_limits', history_bytes: bytes }], { keys: OPERATOR }).body,
  );

function holds({ body }: StateAnswer, question: Question, answer: unknown): boolean {
  const { committee, swarmId } = calls.member;
  const bytes = attestedBytes(nativeHash, swarmId, question, answer);
  return isAttested({ committee, verify: signatureSuite('ed25519').verify }, bytes, body['attestations']);
}

describe("a client's signed key-value request", () => {
  it.each([
    [{}, ['n2']],
    [{ n2: 'lies' }, ['n2', 'n3', 'n0', 'n2']],
    [{ n2: 'silent' }, ['n2', 'n3', 'n0']],
    [{ n2: 'refuses', n3: 'lies' }, ['n2', 'n3', 'n0', 'n2']],
  ] as const)(
    'gets a result signed by f + 1 members, whether or not some peers lie or fail to sign (faults: %j)',
    async (faults, asked) => {
      calls.member.sharing.faults = faults;
      const { id, body } = stateEnvelope(calls.member, [PUT, { ...PUT, if_revision: 0 }]);
      const answer = await calls.ask('state/submit', body);
      expect(answer.body).toMatchObject({ epoch: 0, results: [{ revision: 1 }, { error: 'CONFLICT' }] });
      const results = answer.body['results'] as object[];
      expect(results.filter(isFailure).map(({ message }) => typeof message)).toEqual(['string']);
      expect(holds(answer, { envelope: id }, results.map(withoutUnsignedMessage))).toBe(true);
      await nextTurn();
      expect(calls.member.sharing.asked).toEqual(asked);
    },
  );

  it('has its result co-signed by a peer that the receiving member asks just once, while consensus is still running', async () => {
    const { member } = calls;
    member.decidesAtOnce = false;
    const { answer } = await calls.waiting('state/submit', stateEnvelope(member, [PUT]).body);
    expect(member.sharing.asked).toEqual(['n2']);
    member.decide();
    expect((await answer).body['attestations']).toMatchObject([{ node_id: 'n1' }, { node_id: 'n2' }]);
    expect(member.sharing.asked).toEqual(['n2']);
  });

  it('does not make the member ask a peer to co-sign the result if the request is forged or the request pool is full', async () => {
    const { member } = calls;
    const forged = Buffer.from(stateEnvelope(member, [PUT]).body.envelope, 'base64url');
    forged.write('w', forged.indexOf('"v"') + 1);
    expect(await calls.ask('state/submit', { envelope: forged.toString('base64url') })).toMatchObject(
      refused(400, 'INAUTHENTIC_REQUEST'),
    );
    member.verdict = reject('pool_full', 'the pool is full');
    expect((await submit(PUT)).status).toBe(429);
    expect(member.sharing.asked).toHaveLength(0);
  });

  it("still gets a peer's signature on the result if consensus takes longer than the peer's wait timeout", async () => {
    const { member } = calls;
    member.decidesAtOnce = false;
    member.sharing.faults = { n0: 'refuses', n3: 'lies' };
    const { answer } = await calls.waiting('state/submit', stateEnvelope(member, [PUT]).body);
    calls.pass(ATTEST_WAIT_MS);
    member.decide();
    expect((await answer).body['attestations']).toMatchObject([{ node_id: 'n1' }, { node_id: 'n2' }]);
  });

  it('has its result co-signed by a different peer if the usual peer did not respond for the previous request', async () => {
    const { sharing } = calls.member;
    sharing.faults = { n2: 'silent' };
    await submit(PUT);
    await submit(PUT);
    expect(sharing.asked).toEqual(['n2', 'n3', 'n0', 'n3']);
  });

  it('is not executed again when retried after too few members signed the result', async () => {
    const { member } = calls;
    const { body } = stateEnvelope(member, [PUT]);
    member.sharing.faults = { n0: 'lies', n2: 'lies', n3: 'refuses' };
    expect(await calls.ask('state/submit', body)).toMatchObject(refused(503, 'NOT_ATTESTED'));
    member.sharing.faults = {};
    expect((await calls.ask('state/submit', body)).body['results']).toEqual([{ revision: 1 }]);
    expect(member.decisions.records).toHaveLength(1);
  });

  it("fails with the error BEHIND if the receiving member no longer stores the request's result", async () => {
    jest.spyOn(calls.member.sharing, 'execute').mockReturnValue([]);
    expect(await submit(PUT)).toMatchObject(refused(503, 'BEHIND'));
  });

  it('fails with HTTP 429 (POOL_FULL) if it is refused while the cluster has its maximum number of clients', async () => {
    const { member } = calls;
    member.outcomeOf = () => OUTCOMES.refused;
    jest.spyOn(member.sharing, 'execute').mockReturnValue([]);
    expect(await submit(PUT)).toMatchObject({ body: { error: { code: 'NOT_EXECUTED' } } });
    const state = member.state.bind(member);
    member.state = () => ({ ...state(), clients: member.committee.table.clientsMax });
    expect(await submit(PUT)).toMatchObject(refused(429, 'POOL_FULL'));
  });

  it('is rejected by the read endpoint unless it contains only reads', async () => {
    const { member } = calls;
    const get = { op: 'get', key: 'a' } as const;
    const bodies = [
      stateEnvelope(member, [get, PUT]).body,
      stateEnvelope(member, [{ op: 'renew', leases: [] }]).body,
      stateEnvelope(member, [get], { category: 'general' }).body,
      { envelope: 'AAAA' },
    ];
    for (const body of bodies)
      expect(await calls.ask('state/read', body)).toMatchObject(refused(400, 'MALFORMED_ENVELOPE'));
    expect(member.decisions.records).toEqual([]);
    const { body } = await calls.ask('state/read', stateEnvelope(member, [get]).body);
    expect(body['results']).toEqual([{ revision: 0, entry: null }]);
  });

  it('is rejected with NOT_PERMITTED if its delegation (permission to sign for another client) has an invalid key', async () => {
    const delegations = ['AAAA', 'A'.repeat(43), '_'.repeat(1024)].flatMap((key) =>
      ['AAAA', 'A'.repeat(86)].map((signature) => ({ ...PUT, as: { key, signature } })),
    );
    expect((await submit(...delegations)).body['results']).toMatchObject(Array(6).fill({ error: 'NOT_PERMITTED' }));
  });
});

describe('a long-polling watch on a key prefix', () => {
  it('ignores changes to other keys, and returns a signed response', async () => {
    const waiting = await calls.waiting('state/watch?prefix=b&after=0&wait_ms=5000&attest=true');
    await submit(PUT);
    await submit({ op: 'delete', key: 'a' }, { ...PUT, key: 'b' });
    const answer = await waiting.answer;
    const { revision, changes } = answer.body;
    expect({ revision, changes }).toMatchObject({ revision: 3, changes: [{ kind: 'put', key: 'b', revision: 3 }] });
    expect(holds(answer, { of: 'keys', prefix: 'b', after: 0, through: 3 }, { revision, changes })).toBe(true);
  });

  it('returns the current revision and no changes on timeout', async () => {
    await submit(PUT);
    const { answer } = await calls.waiting('state/watch?prefix=b&after=0&wait_ms=5000');
    calls.pass(5000);
    expect((await answer).body).toEqual({ revision: 1, changes: [] });
  });

  it('returns an empty response early if writes outside the prefix are about to push its start revision out of the history', async () => {
    await setLimit(10_000);
    const { answer } = await calls.waiting('state/watch?prefix=b&after=1&wait_ms=5000&attest=true');
    const waits = jest.spyOn(calls.member.shared, 'until');
    const waitCount = () => waits.mock.calls.filter(([, waitMs]) => waitMs === 5000).length;
    let hasAnswered = false;
    void answer.then(() => (hasAnswered = true));
    for (let count = 0; count < 5; count++) {
      await submit({ ...PUT, value: 'x'.repeat(3000) });
      await until('the watch to scan the write', () => hasAnswered || waitCount() > count);
    }
    calls.pass(5000);
    expect(await answer).toMatchObject({ status: 200, body: { revision: 3, changes: [] } });
  });

  it('fails with COMPACTED and the compacted revision if it starts too far back', async () => {
    await setLimit(0);
    await submit(PUT);
    const compacted = refused(410, 'COMPACTED', { details: { after: 1, compacted: 2 } });
    expect(await calls.ask('state/watch?after=1')).toMatchObject(compacted);
    const question = { of: 'keys', prefix: '', after: 1, through: 2 };
    expect(await calls.ask('state/attest', { question })).toMatchObject(compacted);
  });

  it('fails with LEAVING when the member shuts down', async () => {
    const { answer } = await calls.waiting('state/watch?after=0&wait_ms=5000');
    calls.member.isLeaving = true;
    calls.pass(0);
    expect(await answer).toMatchObject(refused(503, 'LEAVING'));
  });
});

describe("a member's signature on the result of a key-value request", () => {
  it.each([{ envelope: 'a'.repeat(64) }, { of: 'keys', prefix: '', after: 0, through: 1 }])(
    'is refused with the error BEHIND if the member still has not executed the request after a short wait (query: %j)',
    async (question) => {
      const { answer } = await calls.waiting('state/attest', { question });
      calls.pass(1500);
      expect(await answer).toMatchObject(refused(503, 'BEHIND'));
    },
  );

  it('is returned to a waiting caller once the member has executed the request', async () => {
    const { id, body } = stateEnvelope(calls.member, [PUT]);
    const { answer } = await calls.waiting('state/attest', { question: { envelope: id } });
    const submitted = await calls.ask('state/submit', body);
    expect(submitted.body['attestations']).toContainEqual((await answer).body);
  });
});

describe("a member's signatures on the results of several requests", () => {
  const UNKNOWN = 'a'.repeat(64);
  const signatureOf = async (envelope: string) =>
    (await calls.ask('state/attest', { question: { envelope } })).body['signature'];

  it('are returned once it has executed any of them, and equal its signatures on single results', async () => {
    const { id, body } = stateEnvelope(calls.member, [PUT]);
    const { answer } = await calls.waiting('state/attest/results', { envelopes: [UNKNOWN, id] });
    await calls.ask('state/submit', body);
    expect((await answer).body).toEqual({ signatures: [null, await signatureOf(id)] });
  });

  it('are refused with the error BEHIND if it has executed none of them after a short wait', async () => {
    const { answer } = await calls.waiting('state/attest/results', { envelopes: [UNKNOWN] });
    calls.pass(ATTEST_WAIT_MS);
    expect(await answer).toMatchObject(refused(503, 'BEHIND'));
  });

  it('are all returned, but the call gives up the main thread after 10 ms of signing', async () => {
    const { id, body } = stateEnvelope(calls.member, [PUT]);
    await calls.ask('state/submit', body);
    const signature = await signatureOf(id);
    const after = jest.spyOn(calls.member.load, 'after');
    let nowMs = calls.member.monotonicMs();
    jest.spyOn(calls.member, 'monotonicMs').mockImplementation(() => (nowMs += 11));
    const answer = await calls.ask('state/attest/results', { envelopes: [UNKNOWN, id, id] });
    expect(answer.body).toEqual({ signatures: [null, signature, signature] });
    expect(after).toHaveBeenCalledTimes(3);
  });

  it('wait only for the first four envelopes, and then include the later ones', async () => {
    const { id, body } = stateEnvelope(calls.member, [PUT]);
    const waits = jest.spyOn(calls.member.shared, 'until');
    const answer = calls.ask('state/attest/results', { envelopes: [...Array<string>(4).fill(UNKNOWN), id] });
    await calls.ask('state/submit', body);
    expect(waits.mock.calls.find(([, waitMs]) => waitMs === ATTEST_WAIT_MS)?.[0]()).toBe(false);
    calls.pass(ATTEST_WAIT_MS);
    expect((await answer).body).toEqual({ signatures: [null, null, null, null, await signatureOf(id)] });
  });

  it.each([0, 65])('are refused for %d envelopes', async (count) => {
    const envelopes = Array<string>(count).fill(UNKNOWN);
    expect(await calls.ask('state/attest/results', { envelopes })).toMatchObject(refused(400, 'INVALID_FIELD'));
  });
});
