import { RefusedRequest } from '@concordat/client';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { approve, Committee, createEpochTable, digest, nodeId, toBase64Url, type Operation } from '@concordat/protocol';
import { MemberChanges } from './change-members';
import { type MemberAnswer } from './members';

const suite = signatureSuite('ed25519');
const keys = [0, 1, 2, 3].map(() => suite.generate());
const members = keys.map(({ publicKey }, index) => ({ nodeId: nodeId(`n${index}`), publicKey, weight: 1 }));
const committee = new Committee(createEpochTable({ members }), nativeHash);
const swarmId = digest('a'.repeat(64));
const isolate = { kind: 'approve-isolation', node_id: 'n3', proof: 'AA' } as const;
const operation = (nonce: number): Operation => ({ kind: 'isolate', nonce, node_id: 'n3', proof: 'AA' });

const answerOf = (member: number, nonce: number, signer = member): MemberAnswer => {
  const { publicKey, privateKey } = keys[signer] ?? suite.generate();
  const approval = approve(swarmId, operation(nonce), publicKey, suite.prepareSigner(privateKey));
  const consent = { key: toBase64Url(approval.publicKey), signature: toBase64Url(approval.signature) };
  const body = { approval: { operation: operation(nonce), ...consent } };
  return { node: `n${member}`, body, refused: undefined };
};
const silent = (member: number): MemberAnswer => ({ node: `n${member}`, body: undefined, refused: undefined });
const declined = (member: number): MemberAnswer => ({ node: `n${member}`, body: undefined, refused: 'no' });

/**
 * Sets up members with scripted responses. For each attempt at a change, `rounds` lists the members' responses to the
 * request for approval, and `verdicts` gives the response when the change is submitted.
 */
function changesOf(
  rounds: readonly (readonly MemberAnswer[])[],
  verdicts: readonly (string | undefined)[] = [],
  keepsIt?: string,
) {
  const handedIn: { readonly verb: string; readonly node: string | undefined; readonly approvals: number }[] = [];
  const log: string[] = [];
  let round = 0;
  const changes = new MemberChanges({
    members: {
      command: () => {
        log.push('asks');
        return Promise.resolve(rounds[Math.min(round++, rounds.length - 1)] ?? []);
      },
    },
    ask: (verb, _, options) => {
      log.push('hands in');
      const approvals = (options?.headers?.['Concordat-Signature'] ?? '').split('signature=').length - 1;
      handedIn.push({ verb, node: options?.node, approvals });
      const refusal = verdicts[round - 1];
      if (options?.node === keepsIt) return new Promise(() => undefined);
      return refusal === undefined
        ? Promise.resolve({ status: 'accepted', effective_epoch: 1 })
        : Promise.reject(new RefusedRequest(409, refusal, refusal));
    },
    committee: () => committee,
    pause: () => Promise.resolve(),
    swarmId,
    verify: (key, bytes, signature) => suite.verify(key, bytes, signature),
  });
  return { changes, handedIn, log, rounds: () => round };
}

describe("an operator's membership change that fails at every member it is sent to", () => {
  const release: Operation = { kind: 'release', nonce: 7, node_id: 'n3' };
  const [{ publicKey }] = keys as [(typeof keys)[0]];
  const approvals = [{ publicKey, signature: new Uint8Array(64) }];
  const after = (refusals: Readonly<Record<string, RefusedRequest>>) =>
    new MemberChanges({
      members: { command: () => Promise.resolve([]) },
      ask: (_, __, options) => Promise.reject(refusals[options?.node ?? ''] ?? new Error('no answer')),
      committee: () => committee,
      pause: () => Promise.resolve(),
      swarmId,
      verify: () => true,
    }).submit(release, approvals);
  const used = new RefusedRequest(
    409,
    'NONCE_USED',
    'cluster.release: nonce 7 is not above 7',
    'nonce 7 is not above 7',
  );
  const refused = new RefusedRequest(
    409,
    'CHANGE_REFUSED',
    'cluster.release: n3 is not isolated',
    'n3 is not isolated',
  );

  it('is reported with the more specific error if one member returns "nonce already used" and another gives a different reason', async () => {
    for (const refusals of [
      { n0: used, n1: refused },
      { n0: refused, n1: used },
    ])
      expect(await after(refusals)).toEqual({ done: false, code: 'NONCE_USED', detail: 'n3 is not isolated' });
  });

  it('is reported as "nonce already used" if all members say so, and as "no answer" if none responds', async () => {
    expect(await after({ n0: used, n1: used })).toMatchObject({ detail: 'nonce 7 is not above 7' });
    expect(await after({})).toEqual({ done: false, code: '', detail: 'no answer' });
  });
});

describe("a membership change that needs the members' approval", () => {
  it('is submitted once a quorum approves the same operation', async () => {
    const { changes, handedIn } = changesOf([[answerOf(0, 1), answerOf(1, 1), answerOf(2, 1), declined(3)]]);
    expect(await changes.byConsent(isolate)).toMatchObject({ done: true });
    const one = { verb: 'cluster.isolate', approvals: 3 };
    expect(handedIn).toEqual([
      { ...one, node: 'n0' },
      { ...one, node: 'n1' },
    ]);
  });

  it('succeeds despite one stalled member, and is never submitted through the member that is to be suspended', async () => {
    const all = [0, 1, 2, 3].map((member) => answerOf(member, 1));
    const { changes, handedIn } = changesOf([all], [], 'n0');
    expect(await changes.byConsent(isolate)).toMatchObject({ done: true });
    expect(handedIn.map(({ node }) => node)).not.toContain('n3');
  });

  it('is put to the members again if their approvals carry different nonces and therefore form no quorum', async () => {
    const { changes, handedIn } = changesOf([
      [answerOf(0, 2), answerOf(1, 1), answerOf(2, 2), declined(3)],
      [answerOf(0, 2), answerOf(1, 2), answerOf(2, 2), declined(3)],
    ]);
    expect(await changes.byConsent(isolate)).toMatchObject({ done: true });
    expect(handedIn).toHaveLength(2);
  });

  it("ignores an approval that is not signed with the responding member's key", async () => {
    const forged = answerOf(3, 1, 9);
    const stolen = answerOf(3, 1, 2);
    for (const lie of [forged, stolen]) {
      const { changes, handedIn } = changesOf([
        [answerOf(0, 1), answerOf(1, 1), declined(2), lie],
        [declined(0), declined(1)],
      ]);
      expect(await changes.byConsent(isolate)).toMatchObject({ done: false });
      expect(handedIn).toEqual([]);
    }
  });

  it('succeeds with newly collected approvals after its first submission fails with "nonce already used"', async () => {
    const first = [0, 1, 2, 3].map((member) => answerOf(member, 1));
    const { changes, handedIn } = changesOf([first, first.map((_, member) => answerOf(member, 2))], ['NONCE_USED']);
    expect(await changes.byConsent(isolate)).toMatchObject({ done: true });
    expect(handedIn).toHaveLength(4);
  });

  it('is abandoned when more than f members refuse', async () => {
    const { changes, rounds } = changesOf([[declined(0), declined(1), answerOf(2, 1), answerOf(3, 1)]]);
    expect(await changes.byConsent(isolate)).toEqual({ done: false, detail: 'no' });
    expect(rounds()).toBe(1);
  });

  it('is retried when members do not respond', async () => {
    const all = [0, 1, 2, 3].map((member) => answerOf(member, 1));
    const { changes } = changesOf([[silent(0), silent(1), silent(2), answerOf(3, 1)], all]);
    expect(await changes.byConsent(isolate)).toMatchObject({ done: true });
  });

  it('starts only after the previous membership change has finished', async () => {
    const { changes, log } = changesOf([[0, 1, 2, 3].map((member) => answerOf(member, 1))]);
    await Promise.all([changes.byConsent(isolate), changes.byConsent(isolate)]);
    const once = ['asks', 'hands in', 'hands in'];
    expect(log).toEqual([...once, ...once]);
  });
});
