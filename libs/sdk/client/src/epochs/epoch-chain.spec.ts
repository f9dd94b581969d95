import { digest, epoch, sequence, type EpochTable } from '@concordat/protocol';
import * as fc from 'fast-check';
import { EPOCH_CHAIN_FORMAT, epochChangeFromJson, epochChangeToJson } from './epoch-chain-format';
import { EPOCH_AGE_MAX, fetchEpochChain, verifyEpochChain, type AcrossEpochs } from './epoch-chain';
import { CertificateError } from '../json/json-fields';
import { primitives } from '../testing/decided';
import { EpochHistory, type ChangeOptions } from '../testing/epoch-history';
import { countRejectedVariants } from '../testing/tampering';
import { verifyDecision, type DecisionVerdict } from '../decisions/verify-decision';

/** The timeout for tests that verify thousands of signatures. */
const MANY_MS = 120_000;

const history = new EpochHistory();
const { genesis } = history;
const whole = history.chain();
const tableOf = (of: number): EpochTable => history.committee(of).table;
const verify = (certificate: unknown, across: AcrossEpochs = { chain: whole }): DecisionVerdict =>
  verifyDecision(certificate, genesis, primitives, across);
const reasonOf = (verdict: DecisionVerdict): string => (verdict.holds ? 'holds' : verdict.reason);
const chainReason = (across: AcrossEpochs): string => {
  const verdict = verifyEpochChain(genesis, primitives, across);
  return verdict.holds ? 'holds' : verdict.reason;
};
const withRsaKeys = (table: EpochTable): EpochTable => ({
  ...table,
  signatureScheme: 'rsa-pss-2048',
  operators: [],
  members: table.members.map((member, index) => ({ ...member, publicKey: new Uint8Array(294).fill(index) })),
});
/** Returns the whole chain, with its last change (to epoch 3) rebuilt with the given options. */
const lastMade = (options: ChangeOptions, table = tableOf(3)): unknown => ({
  ...whole,
  changes: whole.changes.with(2, epochChangeToJson(history.change(table, options), history.committee(2))),
});

describe('decision verification with an epoch chain (the certificates of membership changes)', () => {
  it.each([0, 1, 2, 3])('accepts a decision of epoch %i with the epoch chain from the genesis', (of) => {
    expect(verify(history.decision(of))).toMatchObject({ holds: true, epoch: of, trusted_epoch: 0 });
  });

  it("needs the epoch chain only up to the decision's epoch", () => {
    for (const at of [0, 1, 2, 3]) {
      expect(reasonOf(verify(history.decision(at), { chain: history.chain(0, at) }))).toBe('holds');
    }
    expect(reasonOf(verify(history.decision(0), {}))).toBe('holds');
  });

  it('accepts a certificate and its chain after a JSON round trip', () => {
    const chain: unknown = JSON.parse(JSON.stringify(whole));
    expect(verify(JSON.parse(JSON.stringify(history.decision(3))), { chain })).toMatchObject({ holds: true });
  });

  it("can start from a later epoch's trusted member list instead of the genesis", () => {
    const trusted = { trustedTable: tableOf(2), chain: history.chain(2) };
    expect(verify(history.decision(3), trusted)).toMatchObject({ holds: true, epoch: 3, trusted_epoch: 2 });
    expect(reasonOf(verify(history.decision(2), trusted))).toBe('holds');
  });

  it('rejects a decision if the supplied chain shows that its epoch ended before its sequence number', () => {
    for (const [of, end] of [32, 64, 96].entries()) {
      expect(reasonOf(verify(history.decision(of, { at: end })))).toBe('holds');
      expect(reasonOf(verify(history.decision(of, { at: end + 1 })))).toBe(
        `sequence ${String(end + 1)} is too late for epoch ${String(of)}, which ended at sequence ${String(end)}`,
      );
      const notEnded = { chain: history.chain(0, of) };
      expect(reasonOf(verify(history.decision(of, { at: end + 1 }), notEnded))).toBe('holds');
    }
  });

  it('omits members that are excluded from voting (isolated) from the reported signers and their weight', () => {
    const signers = [0, 1, 2, 3, 4];
    const proof = verify(history.decision(3, { signers }));
    expect(proof).toMatchObject({ holds: true, committed_by: ['n0', 'n1', 'n2', 'n4'], weight: 4 });
    expect(verify(history.decision(2, { signers }))).toMatchObject({ holds: true, weight: 5 });
  });

  const old = { trustedTable: tableOf(2) };
  const rows: readonly [string, unknown, AcrossEpochs, RegExp][] = [
    [
      'a later epoch without a chain',
      history.decision(1),
      {},
      /^epoch 1 is unknown to the verifier: no epoch chain .* from the trusted epoch 0$/,
    ],
    [
      'a chain that is too short',
      history.decision(3),
      { chain: history.chain(0, 2) },
      /epoch 3 is unknown to the verifier: the epoch chain ends with epoch 2/,
    ],
    ['an epoch before the trusted one', history.decision(1), old, /epoch 1 is before the trusted epoch 2/],
    [
      'a sequence that belongs to the previous epoch',
      history.decision(1, { at: 32 }),
      { chain: whole },
      /32 is too early for epoch \d+, which begins after sequence 32/,
    ],
    [
      'a signature of a retired key',
      history.decision(1, { keysOf: 0 }),
      { chain: whole },
      /signature of member 1 is invalid/,
    ],
    [
      'an isolated member in the quorum',
      history.decision(3, { signers: [0, 1, 2, 3] }),
      { chain: whole },
      /weight of 3, which is below/,
    ],
    [
      'a trusted epoch that is too old',
      history.decision(3),
      { chain: whole, maxEpochAge: 2 },
      /epoch 0 is 3 epochs old, but the limit is 2/,
    ],
    [
      'a wrong member table hash',
      { ...history.decision(1), table_hash: whole.swarm_id },
      { chain: whole },
      /table_hash does not match epoch 1/,
    ],
    [
      'another epoch of the chain',
      { ...history.decision(1), epoch: 2 },
      { chain: whole },
      /table_hash does not match epoch 2/,
    ],
    [
      'a trusted table of the first epoch that is not the genesis',
      history.decision(0),
      { trustedTable: { ...genesis.table, f: 0 } },
      /trusted table of epoch 0 does not match the genesis/,
    ],
    [
      'a trusted table without members',
      history.decision(0),
      { trustedTable: { ...tableOf(2), members: [] } },
      /trusted table: members/,
    ],
    [
      'an empty trusted table of another signature scheme',
      history.decision(0),
      { trustedTable: { ...tableOf(2), signatureScheme: 'rsa-pss-2048', members: [], operators: [] } },
      /trusted table: members/,
    ],
    [
      'a valid trusted table of another signature scheme',
      history.decision(2),
      { trustedTable: withRsaKeys(tableOf(2)) },
      /trusted table uses the signature scheme rsa-pss-2048, but the genesis uses ed25519/,
    ],
  ];
  it.each(rows)('rejects a decision with %s', (_, certificate, across, reason) => {
    expect(reasonOf(verify(certificate, across))).toMatch(reason);
  });

  it('rejects the epoch chain of another swarm', () => {
    const other = new EpochHistory('b');
    expect(reasonOf(verify(history.decision(1), { chain: other.chain() }))).toMatch(/epochs.swarm_id does not match/);
    expect(reasonOf(verify(history.decision(1), { chain: { ...other.chain(), swarm_id: whole.swarm_id } }))).toMatch(
      /changes\[0\]: .*signature of member 0 is invalid/,
    );
  });
});

/** These tests try every seventh change. epoch-chain.full.spec.ts tries all changes. */
const STRIDE = 7;

describe('verification of a tampered epoch chain (the certificates of membership changes)', () => {
  it(
    'rejects a change to any character, number, key or list item',
    () => {
      const certificate = history.decision(3);
      const tried = countRejectedVariants(whole, (chain) => verify(certificate, { chain }), STRIDE);
      expect(tried).toBeGreaterThan(5_000 / STRIDE);
    },
    MANY_MS,
  );

  it(
    'rejects any change to a decision certificate of a later epoch',
    () => {
      const chain = history.chain(0, 1);
      const tried = countRejectedVariants(history.decision(1), (value) => verify(value, { chain }), STRIDE);
      expect(tried).toBeGreaterThan(5_000 / STRIDE);
    },
    MANY_MS,
  );

  const [one, two, three] = whole.changes;
  const grown = tableOf(3);
  const rows: readonly [string, unknown, RegExp][] = [
    ['a gap', { ...whole, changes: [one, three] }, /changes\[1\]: epoch 3 does not follow 1/],
    ['epochs out of order', { ...whole, changes: [two, one, three] }, /changes\[0\]: .*epoch 2 does not follow 0/],
    ['a duplicate epoch change', { ...whole, changes: [one, one, two] }, /changes\[1\]: .*epoch 1 does not follow 1/],
    ['its first change missing', { ...whole, changes: [two, three] }, /changes\[0\]: .*epoch 2 does not follow 0/],
    ['another format', { ...whole, format: 'concordat.epochs.v2' }, new RegExp(`must be ${EPOCH_CHAIN_FORMAT}`)],
    ['an unknown field', { ...whole, more: 1 }, /epochs.more is not a known field/],
    ['changes that are not a list', { ...whole, changes: {} }, /epochs.changes must be a list/],
    ['the value null', null, /^epochs must be an object/],
    [
      'an invalid member table',
      { ...whole, changes: [{ ...one, table: { ...one?.table, f: 9 } }] },
      /changes\[0\].table: f: must be/,
    ],
    [
      'too few signers',
      lastMade({ signers: [0, 1, 2] }),
      /changes\[2\]: .*the signers have a total weight of 3, which is below the quorum of 4/,
    ],
    [
      'a non-member as signer',
      {
        ...whole,
        changes: [{ ...one, checkpoint: { ...one?.checkpoint, signatures: [{ node_id: 'n9', signature: '' }] } }],
      },
      /n9 is not a member/,
    ],
    [
      "a member's old key",
      lastMade({ keys: { 1: genesis.table.members[1]?.publicKey ?? new Uint8Array(0) } }),
      /member 1 is invalid/,
    ],
    [
      'a checkpoint that announces no next epoch',
      lastMade({ content: { boundary: sequence(0), nextTableHash: digest('0'.repeat(64)) } }),
      /96 is not the last sequence of the old epoch/,
    ],
    [
      'a checkpoint before the end of the epoch',
      lastMade({ content: { boundary: sequence(104) } }),
      /96 is not the last sequence of the old epoch/,
    ],
    [
      'another table than the certified one',
      lastMade({ content: { nextTableHash: history.committee(2).hash } }),
      /member table does not match the hash in the certificate/,
    ],
    [
      'two epochs that begin at the same sequence',
      lastMade({}, { ...grown, epoch: 3 as typeof grown.epoch, baseSequence: sequence(64) }),
      /64 is too low: the epoch begins after sequence 64/,
    ],
  ];
  it.each(rows)('rejects a chain with %s', (_, chain, reason) => expect(chainReason({ chain })).toMatch(reason));

  it('rejects a chain in which the signature scheme changes', () => {
    expect(chainReason({ chain: lastMade({}, withRsaKeys(grown)) })).toMatch(
      /changes\[2\]: epoch change: the signature scheme must not change, but the new table uses rsa-pss-2048/,
    );
  });

  it.each([null, 1, 'text', [], {}, { format: EPOCH_CHAIN_FORMAT }, whole.changes])(
    'rejects malformed input number %# without throwing',
    (chain) => {
      expect(chainReason({ chain })).not.toBe('holds');
    },
  );
});

describe('randomly generated certificates of membership changes', () => {
  it(
    'are valid exactly when a quorum of the previous epoch signed and every signature is valid',
    async () => {
      const strangers = [0, 1, 2, 3, 4].map(() => history.newKey());
      const signer = fc.record({ index: fc.nat({ max: 4 }), own: fc.boolean() });
      const plan = fc.record({
        after: fc.constantFrom(0, 1, 2, 3),
        signers: fc.uniqueArray(signer, { selector: ({ index }) => index, maxLength: 5 }),
        takeOver: fc.boolean(),
        later: fc.nat({ max: 5 }),
      });
      await fc.assert(
        fc.property(plan, ({ after, signers, takeOver, later }) => {
          const ended = history.committee(after);
          const members = takeOver
            ? ended.table.members.map((member, index) => ({
                ...member,
                publicKey: strangers[index] ?? member.publicKey,
              }))
            : ended.table.members;
          const table: EpochTable = {
            ...ended.table,
            members,
            epoch: (after + 1) as EpochTable['epoch'],
            baseSequence: sequence(ended.table.baseSequence + 32 + 8 * later),
          };
          const who = signers.filter(({ index }) => index < ended.n).sort((a, b) => a.index - b.index);
          const keys = Object.fromEntries(
            who.filter(({ own }) => !own).map(({ index }) => [index, strangers[index] ?? new Uint8Array(0)]),
          );
          const change = history.change(table, { signers: who.map(({ index }) => index), keys });
          const before = history.chain(0, after);
          const chain = { ...before, changes: [...before.changes, epochChangeToJson(change, ended)] };
          // Compute the expected result from the definition of a quorum, independently of the code under test.
          const isolated = ended.table.members.map((member) => member.isolated);
          const honestWeight = who.filter(({ index, own }) => own && isolated[index] === false).length;
          const mayExtend = who.every(({ own }) => own) && honestWeight >= Math.floor((ended.n + 1) / 2) + 1;
          expect(chainReason({ chain }) === 'holds').toBe(mayExtend);
        }),
        { numRuns: 400, seed: 11 },
      );
    },
    MANY_MS,
  );
});

describe('fetching the chain of certified membership changes (fetchEpochChain)', () => {
  const askedIn =
    (size: number, from = history) =>
    (after: number) =>
      Promise.resolve<unknown>(from.chain(after, size));

  it.each([1, 2, 8])('assembles the chain from pages of %i epoch changes', async (size) => {
    await expect(fetchEpochChain(askedIn(size), genesis, primitives)).resolves.toEqual(whole);
  });

  it('requests only the changes between the trusted epoch and the required epoch', async () => {
    const asked: number[] = [];
    const ask = (after: number): Promise<unknown> => {
      asked.push(after);
      return Promise.resolve(history.chain(after, 1));
    };
    const chain = await fetchEpochChain(ask, genesis, primitives, { trustedTable: tableOf(1), upTo: 2 });
    expect(chain).toEqual(history.chain(1, 1));
    expect(asked).toEqual([1]);
  });

  it('rejects a chain that is invalid, stops before the required epoch, or spans more epochs than the configured maximum', async () => {
    const lying = (): Promise<unknown> => Promise.resolve(lastMade({ signers: [0] }));
    await expect(fetchEpochChain(lying, genesis, primitives)).rejects.toThrow(/weight of 1, which is below/);
    await expect(fetchEpochChain(lying, genesis, primitives)).rejects.toBeInstanceOf(CertificateError);
    await expect(fetchEpochChain(askedIn(8), genesis, primitives, { upTo: 4 })).rejects.toThrow(
      /ends with epoch 3, but epoch 4 is required/,
    );
    await expect(fetchEpochChain(askedIn(1), genesis, primitives, { maxEpochAge: 2 })).rejects.toThrow(/3 epochs old/);
  });
});

it('an epoch change is unchanged after a JSON round trip', () => {
  for (const at of [0, 1, 2]) {
    const ended = history.committee(at);
    const [change] = history.epochs.changesAfter(ended.epoch, 1);
    if (change === undefined) throw new Error('the epoch ended');
    const json: unknown = JSON.parse(JSON.stringify(epochChangeToJson(change, ended)));
    expect(epochChangeFromJson(json, ended)).toEqual(change);
  }
});

describe('the default limit on the length of an epoch chain', () => {
  it(
    'accepts the 1,095 epochs of a year with three changes a day',
    () => {
      const year = new EpochHistory();
      const { table } = year.epochs.newest;
      for (let next = table.epoch + 1; next <= 1_095; next++)
        year.epochs.add(year.change({ ...table, epoch: epoch(next), baseSequence: sequence(32 * next) }));
      const verdict = verifyEpochChain(year.genesis, primitives, { chain: year.chain(0, Infinity) });
      expect(verdict.holds ? verdict.epochs.newest.epoch : verdict.reason).toBe(1_095);
    },
    MANY_MS,
  );

  it('rejects a chain of 65,537 changes before it verifies any of them', () => {
    const changes = Array.from({ length: EPOCH_AGE_MAX + 1 }, () => null);
    expect(chainReason({ chain: { ...whole, changes } })).toMatch(/65537 epochs old, but the limit is 65536/);
  });
});
