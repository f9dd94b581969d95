import { ZERO_DIGEST } from '@concordat/protocol';
import { ApproverScene } from '../../testing/approver-scene';

describe("a vote on the approvers' page", () => {
  let scene: ApproverScene;
  beforeEach(() => {
    scene = new ApproverScene();
  });

  it('counts with its reason, even if the response is lost', async () => {
    const { relay } = scene;
    scene.relay = (vote) => relay(vote).then(() => Promise.reject(new Error('lost')));
    expect(await scene.cast(await scene.review(), false, 'too much \ud83d')).toMatchObject({
      problem: undefined,
      review: { ownVote: { approve: false, reason: 'too much' } },
    });
  });

  it('is not confirmed by the response of the server', async () => {
    scene.relay = () => Promise.resolve({});
    expect((await scene.cast(await scene.review())).problem).toBe('unconfirmed');
  });

  it('signs the displayed arguments', async () => {
    await scene.cast({ ...(await scene.review()), json: '{"amount":9}' });
    expect(scene.get(scene.ticket).votes).toEqual([]);
  });

  it('can only reject secret arguments', async () => {
    const { ticket } = scene.run('agent', { op: 'ask', kind: 'pay', key: 'secret', digest: ZERO_DIGEST, cost_max: 0 });
    const shown = await scene.review(ticket!.id);
    await expect(scene.cast(shown)).rejects.toMatchObject({ problem: 'not_permitted' });
    expect((await scene.cast(shown, false)).review.ownVote?.approve).toBe(false);
  });

  it('explains a vote in another tab, and succeeds when it is repeated', async () => {
    const first = await scene.review();
    const second = await scene.review(scene.ticketIn('asked'));
    await scene.cast(first);
    expect((await scene.cast(first, false)).problem).toBe('has_voted');
    const { problem, review } = await scene.cast(second);
    expect(problem).toBe('stale');
    expect((await scene.cast(review)).problem).toBeUndefined();
  });

  it('explains that the ticket has ended in the meantime', async () => {
    const shown = await scene.review();
    scene.revoke(scene.ticket);
    expect(await scene.cast(shown)).toMatchObject({ problem: 'decided', review: { isAwaited: false } });
  });
});
