import type { NamedSignature } from './named-signatures';
import { decisionText } from './decision-certificate';
import type { CommittedDecision } from './decision-format';
import { Decided, primitives } from '../testing/decided';
import { mutants, type Json } from '../testing/mutants';
import { verifyDecision, verifyDecisionText, type DecisionVerdict } from './verify-decision';

/** The timeout for tests that verify thousands of signatures. */
const MANY_MS = 60_000;

const decided = new Decided();
const whole = decided.decision(0, 1) as CommittedDecision;
const verify = (certificate: unknown): DecisionVerdict => verifyDecision(certificate, decided.genesis, primitives);
const reasonOf = (verdict: DecisionVerdict): string => (verdict.holds ? 'holds' : verdict.reason);

describe('a PBFT decision certificate', () => {
  const rows: readonly [string, number, number, unknown, string][] = [
    ['the first request that a member signed for its callers', 0, 0, { action: 'one' }, 'n2:0:7'],
    ['the second request that a member signed for its callers', 0, 1, 'two', 'n2:0:8'],
    ["a client's request", 1, 0, [1, 2.5, 'three'], `${decided.batch.envelopes[1]?.signerKey.slice(2) ?? ''}:40`],
    ['a request at the end of the batch', 4, 0, 3, 'n2:0:11'],
  ];
  it.each(rows)('proves that %s was decided', (_, envelope, request, value, id) => {
    expect(verify(decided.decision(envelope, request))).toMatchObject({
      holds: true,
      swarm: 'test',
      decided_value: value,
      proposal_id: id,
      view: 3,
      sequence: 12,
      category: 'strategy_change',
      priority: 'high',
      committed_by: ['n0', 'n1', 'n3'],
      weight: 3,
      quorum_weight: 3,
    });
  });

  it("reports who proposed the value, and whether a client or a member's API gateway signed the request", () => {
    expect(verify(whole)).toMatchObject({
      proposer: 'planner',
      metadata: { why: 'test' },
      signed_by: { kind: 'gateway', id: 'n2' },
    });
    expect(verify(decided.decision(1))).toMatchObject({ signed_by: { kind: 'client' } });
  });

  it('verifies with the same result after a JSON round trip', () => {
    expect(verify(JSON.parse(JSON.stringify(whole)))).toEqual(verify(whole));
  });

  it('is valid with the signatures of any quorum, or of all members', () => {
    for (const signers of [
      [0, 1, 2],
      [1, 2, 3],
      [0, 1, 2, 3],
    ]) {
      const other = new Decided({ signers });
      expect(reasonOf(verifyDecision(other.decision(0), other.genesis, primitives))).toBe('holds');
    }
  });

  it('needs a quorum by voting weight, not by number of signers', () => {
    const light = new Decided({ weights: [3, 3, 2, 2, 2], signers: [2, 3, 4] });
    const heavy = new Decided({ weights: [3, 3, 2, 2, 2], signers: [0, 1, 2] });
    expect(reasonOf(verifyDecision(light.decision(0), light.genesis, primitives))).toMatch(/below the quorum of 8/);
    expect(reasonOf(verifyDecision(heavy.decision(0), heavy.genesis, primitives))).toBe('holds');
  });

  it("is rejected with another swarm's genesis, with a reason that names swarm_id", () => {
    expect(verifyDecision(whole, new Decided({ seed: 'b' }).genesis, primitives)).toMatchObject({
      holds: false,
      reason: expect.stringContaining('swarm_id') as string,
    });
  });
});

describe('a modified PBFT decision certificate', () => {
  it(
    'is rejected after a change to any character, number, key or list item',
    () => {
      let tried = 0;
      for (const mutant of mutants(whole as unknown as Json)) {
        const verdict = verify(mutant.value);
        if (verdict.holds) throw new Error(`holds with ${mutant.path}`);
        if (verdict.reason === '') throw new Error(`no reason for ${mutant.path}`);
        tried++;
      }
      expect(tried).toBeGreaterThan(5_000);
    },
    MANY_MS,
  );

  it.each(['compact', 'indented'])(
    'is rejected after a bit flip in any byte of its %s text',
    (form) => {
      const text = form === 'compact' ? JSON.stringify(whole) : decisionText(whole);
      expect(reasonOf(verifyDecisionText(text, decided.genesis, primitives))).toBe('holds');
      for (let i = 0; i < text.length; i++) {
        for (const bit of form === 'compact' ? [0x01, 0x20] : [0x01]) {
          const changed = text.slice(0, i) + String.fromCharCode(text.charCodeAt(i) ^ bit) + text.slice(i + 1);
          const verdict = verifyDecisionText(changed, decided.genesis, primitives);
          if (verdict.holds) throw new Error(`byte ${String(i)} ^ ${String(bit)} holds`);
        }
      }
    },
    MANY_MS,
  );

  const asText = (change: (text: string) => string) =>
    reasonOf(verifyDecisionText(change(JSON.stringify(whole)), decided.genesis, primitives));

  it.each([
    ['four spaces and carriage returns', () => JSON.stringify(whole, null, 4).replaceAll('\n', '\r\n')],
    ['spaces behind colons and commas', () => JSON.stringify(whole, null, 1).replace(/\n */g, ' ')],
    ['a byte order mark', (text: string) => `\ufeff${text}`],
    ['a Unicode escape', (text: string) => text.replace('"n2:', '"\\u006e2:')],
    ['a number in exponent notation', (text: string) => text.replace('"sequence":12', '"sequence":1.2e1')],
    ['keys in another order', () => JSON.stringify(Object.fromEntries(Object.entries(whole).reverse()))],
  ])('stays valid when its JSON is written with %s', (_, change) => expect(asText(change)).toBe('holds'));

  it.each([
    ['a duplicate key', (text: string) => text.replace('{', '{"view":9,'), 'view appears twice'],
    [
      'a duplicate key in a nested object',
      (text: string) => text.replace('"index":', '"index":0,"ind\\u0065x":'),
      'batch.index appears twice',
    ],
    [
      'digits that JavaScript drops',
      (text: string) => text.replace('"sequence":12', '"sequence":12.00000000000000000001'),
      'sequence is a number that cannot be represented exactly',
    ],
    ['invalid JSON', () => '{', 'not JSON'],
    ['no content', () => '', 'not JSON'],
  ])('is rejected if its text has %s', (_, change, reason) => expect(asText(change)).toContain(reason));

  it('is rejected if its stated decided value differs from the signed request only in the last digit of a 19-digit integer', () => {
    const long = new Decided({ value: '{"id": 1700000000000000003}' });
    const text = (carried: string): string =>
      `${JSON.stringify(long.decision(0)).slice(0, -1)},"decided_value":${carried}}`;
    const verdict = (carried: string) => verifyDecisionText(text(carried), long.genesis, primitives);
    expect(verdict('{ "id" : 1700000000000000003.0 }')).toMatchObject({
      holds: true,
      value_text: '{"id": 1700000000000000003}',
    });
    for (const other of ['{"id":1700000000000000004}', '{"id":1700000000000000003,"id":1700000000000000003}'])
      expect(reasonOf(verdict(other))).toBe("decided_value does not match the request's value");
  });

  const commits = whole.commits as readonly NamedSignature[];
  const member = (id: string) => commits.find(({ node_id }) => node_id === id) ?? { node_id: id, signature: '' };
  const [envelope1] = [decided.decision(1)];
  const rows: readonly [string, Partial<Record<keyof CommittedDecision, unknown>>, RegExp][] = [
    ["another swarm's id", { swarm_id: '0'.repeat(64) }, /swarm_id does not match the genesis/],
    ['a later epoch', { epoch: 1 }, /epoch 1 is unknown to the verifier/],
    ['a wrong member table hash', { table_hash: '0'.repeat(64) }, /table_hash does not match epoch 0/],
    ['another view', { view: 4 }, /signature of member 0 is invalid/],
    ['another sequence', { sequence: 13 }, /signature of member 0 is invalid/],
    ["another request's id", { proposal_id: 'n2:0:7' }, /proposal_id does not match the request, whose id is n2:0:8/],
    ['another request of the envelope', { request_index: 0 }, /proposal_id does not match/],
    ['a request index out of range', { request_index: 2 }, /request_index 2 is not in the envelope/],
    ['another envelope of the batch', { envelope: envelope1.envelope }, /request_index 1 is not in the envelope/],
    ['a wrong index in the batch', { batch: { ...whole.batch, index: 1 } }, /does not show the envelope at that index/],
    ['an index outside the batch', { batch: { ...whole.batch, index: 5 } }, /not below batch.count/],
    ['a wrong envelope count of the same tree depth', { batch: { ...whole.batch, count: 6 } }, /count and time/],
    ['another time', { batch: { ...whole.batch, time: 1 } }, /count and time/],
    ['another digest', { batch_digest: '0'.repeat(64) }, /count and time/],
    [
      'too few commits',
      { commits: commits.slice(1) },
      /the signers have a total weight of 2, which is below the quorum of 3/,
    ],
    ['no commits', { commits: [] }, /weight of 0, which is below/],
    ['a duplicate signer', { commits: [member('n0'), member('n0'), member('n1')] }, /appears twice/],
    ['unsorted signers', { commits: [member('n1'), member('n0'), member('n3')] }, /out of the member table's order/],
    ['a non-member as signer', { commits: [...commits, { node_id: 'n9', signature: '' }] }, /n9 is not a member/],
    [
      'one bad signature beyond a quorum',
      { commits: [member('n0'), member('n1'), { ...member('n1'), node_id: 'n2' }, member('n3')] },
      /member 2 is invalid/,
    ],
    ['another format', { format: 'concordat.decision.v2' }, /format must be/],
    [
      "a value that is not the request's",
      { decided_value: 'three' },
      /decided_value does not match the request's value/,
    ],
    ['a chain beside the commits', { chain: {} } as object, /commits is not a known field/],
    ['base64 padding', { envelope: `${whole.envelope}=` }, /envelope: not base64url/],
    ['bytes after the envelope', { envelope: `${whole.envelope}AAAA` }, /envelope: /],
  ];
  it.each(rows)('is rejected with %s', (_, change, reason) => {
    expect(reasonOf(verify({ ...whole, ...change }))).toMatch(reason);
  });

  it('may carry an added copy of the decided value only if the copy equals the value in the signed request', () => {
    expect(reasonOf(verify({ ...whole, decided_value: 'two' }))).toBe('holds');
    expect(reasonOf(verify({ ...decided.decision(0), decided_value: { action: 'one' } }))).toBe('holds');
    expect(reasonOf(verify({ ...decided.decision(0), decided_value: { action: 'one', more: 1 } }))).toMatch(
      /decided_value/,
    );
  });

  it.each([null, undefined, 1, 'text', [], [whole], {}, { format: 'concordat.decision.v1' }, new Date(0)])(
    'fails verification without throwing if it is replaced by a value that is not a certificate (value: %p)',
    (value) => {
      expect(verify(value).holds).toBe(false);
    },
  );

  it('is rejected if its request was signed by the API gateway of a non-member', () => {
    const other = new Decided();
    const foreign = { ...whole, envelope: other.decision(0).envelope };
    expect(reasonOf(verify(foreign))).toMatch(/signature of its gateway is invalid/);
  });
});
