import { portableHash } from '@concordat/protocol';
import { splitArguments } from '@concordat/shared-state';
import { idOf, replacement, seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { ApproverScene } from '../../testing/approver-scene';

let scene: ApproverScene;
beforeEach(() => {
  scene = new ApproverScene();
});

function askLarge(key: string): number {
  const { ask, uploads } = splitArguments(
    portableHash,
    { op: 'ask', kind: 'pay', key, cost_max: 0 },
    `"${key.repeat(140_000)}"`,
    undefined,
  );
  for (const upload of uploads) scene.run('agent', upload);
  return scene.run('agent', ask).ticket!.id;
}

describe("a ticket on the approvers' page", () => {
  it('loads all parts of large arguments, and rejects those of another ticket', async () => {
    const first = askLarge('a');
    const second = askLarge('b');
    expect((await scene.review(first)).json).toHaveLength(140_002);
    scene.changeRead = (read) => (read.op === 'get_arguments' ? { ...read, ticket: second } : read);
    await expect(scene.review(first)).rejects.toMatchObject({ problem: 'unverified' });
  });

  it('finds equal actions without a remark, except for those without an effect', async () => {
    scene.ticketIn('revoked');
    scene.ticketIn('asked', { arguments: '{"amount":91}' });
    const { equal } = await scene.review(scene.ticketIn('asked'));
    expect(equal).toMatchObject({ tickets: [{ id: scene.ticket }], isCutOff: false });
  });

  it('finds a run that has shrunk, and a similar one that is unsure, without listing tickets', async () => {
    const approvers = [{ id: scene.alice.id }];
    scene.policy({ approvers, rule: 0, remember_ms: 1e9 });
    scene.refusalsMayDrop = true;
    const [done, unsure] = (['done', 'unsure'] as const).map((outcome) => {
      const { id } = scene.ask({
        key: outcome,
        ...(outcome === 'unsure' && { arguments: '{"amount":90,"n":1}' }),
      }).ticket!;
      scene.start(id);
      scene.finish(id, outcome);
      return id;
    });
    scene.revoke(scene.ticket);
    scene.time += 60_000;
    scene.policy({ approvers, rule: 1, budget: null });
    scene.changeRead = (read) => (read.op === 'list_tickets' ? { ...read, kind: 'other' } : read);
    expect((await scene.review(scene.ticketIn('asked'))).equal).toMatchObject({
      tickets: [{ id: unsure }, { id: done, partial: 'shrunk' }],
      isCutOff: false,
    });
  });

  it('shows the rejection of a former approver', async () => {
    scene.admit('n0', 'bob');
    scene.vote(scene.ticket, 'bob', { approve: false, reason: 'fraud' });
    scene.expire(scene.ticket);
    scene.policy({ approvers: [{ id: scene.alice.id }], rule: 1 });
    const { equal, names } = await scene.review(scene.ticketIn('asked'));
    expect(equal.rejections).toMatchObject({ votes: [{ ticket: scene.ticket, reason: 'fraud' }], complete: true });
    expect(names[equal.rejections.votes[0]!.voter]).toBe('n0/bob');
  });

  it('reports that rejections may be missing while members do not return them', async () => {
    // Without the field `ticket`, members return no rejections, as after a migration.
    scene.changeRead = (read) =>
      read.op === 'equal_tickets' ? { op: read.op, kind: read.kind, digest: read.digest } : read;
    expect((await scene.review()).equal.rejections).toMatchObject({ complete: false });
  });

  it('keeps the policy version under which it was requested', async () => {
    scene.policy({ approvers: [{ id: scene.alice.id }], rule: 1 });
    expect((await scene.review()).policy?.rule).toBe(2);
  });

  it('waits for a new passkey once the policy lists it for the same approver', async () => {
    scene.passkey = new SoftwarePasskey('n0', scene.alice.passkey.origin, seededSigner('new'));
    scene.run('n0', { op: 'revoke_client', id: scene.alice.id });
    scene.run('n0', scene.passkey.admission('alice'));
    await expect(scene.review()).rejects.toMatchObject({ problem: 'not_approver' });
    scene.policy({ approvers: [{ id: scene.alice.id, keys: [scene.passkey.id] }], rule: 1 });
    expect(await scene.review()).toMatchObject({ isAwaited: true, names: { [scene.alice.id]: 'n0/alice' } });
    await expect(scene.review(999)).rejects.toMatchObject({ problem: 'no_ticket' });
  });

  it("takes a new passkey's vote after its kind has moved to another policy", async () => {
    scene.passkey = new SoftwarePasskey('n0', scene.alice.passkey.origin, seededSigner('new'));
    scene.run('n0', scene.passkey.admission('alice-2'));
    scene.policy({ kinds: ['other'] });
    scene.policy({ name: 'moved', approvers: [{ id: scene.alice.id, keys: [scene.passkey.id] }], rule: 1 });
    const { review } = await scene.cast(await scene.review());
    expect(review.ownVote).toMatchObject({ voter: scene.alice.id, key: scene.passkey.id });
  });
});

describe('the requester of a ticket', () => {
  const status = async (id?: number): Promise<string> => (await scene.review(id)).requester;

  it('is reported once it is revoked, and after it has continued with a new key', async () => {
    scene.admit('n1', 'agent');
    expect(await status()).toBe('active');
    scene.run('n1', { op: 'revoke_client', id: idOf('agent') });
    expect(await status()).toBe('revoked');
    scene.run('operator', replacement('agent', 'agent-2'));
    expect(await status()).toBe('replaced');
    expect(await status(scene.ask({ key: 'later' }, 'agent-2').ticket!.id)).toBe('active');
  });

  it('is reported once it has expired, or its party has left', async () => {
    scene.admit('n1', 'agent', { expires_at: scene.time + 1 });
    expect(await status()).toBe('expired');
    scene.departed = 'n1';
    expect(await status()).toBe('departed');
  });
});

describe('the note beside Reject', () => {
  it.each([
    [1, 'open', 'asked'],
    [2, 'final', 'refused'],
    ['unanimous', 'final', 'refused'],
  ] as const)('agrees with the members under the rule %s of a tier', async (rule, rejection, state) => {
    const approvers = [{ id: scene.alice.id, weight: 2 }, { id: idOf('bob') }];
    scene.policy({ approvers, rule: 3, cost_from: '/amount', tiers: [{ up_to: 100, rule }] });
    const shown = await scene.review(scene.ticketIn('asked'));
    expect([shown.rejection, (await scene.cast(shown, false)).review.ticket.state]).toEqual([rejection, state]);
  });

  it('does not count on an approver who was revoked or has rejected', async () => {
    scene.admit('n1', 'bob');
    expect((await scene.review()).rejection).toBe('open');
    scene.run('n1', { op: 'revoke_client', id: idOf('bob') });
    expect((await scene.review()).rejection).toBe('blocked');
    scene.vote(scene.ticket, 'cat', { approve: false });
    expect((await scene.review()).rejection).toBe('final');
  });
});
