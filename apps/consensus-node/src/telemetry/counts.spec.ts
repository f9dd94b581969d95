import { sequence, view } from '@concordat/protocol';
import { FailedViews } from './counts';

describe('the count of failed HotStuff views', () => {
  it('includes neither the skipped views nor the planned end of a long term', () => {
    const views = new FailedViews(sequence(0));
    views.onFailed();
    views.onLeftUnplanned(view(4_100));
    views.onFailed();
    expect(views).toMatchObject({ total: 1, sinceDecision: 1 });
    views.onFailed();
    views.onDecided(sequence(9), view(12_288));
    expect(views).toMatchObject({ total: 1, sinceDecision: 0 });
  });

  it.each([
    [9, 1],
    [10, 0],
  ])('after this member left view 10 and view %d was decided, counts the end of a term %d times', (decided, total) => {
    const views = new FailedViews(sequence(0));
    views.onLeftUnplanned(view(10));
    views.onDecided(sequence(decided), view(decided));
    views.onFailed();
    expect(views.total).toBe(total);
  });

  it('ignores decisions from an earlier epoch', () => {
    const views = new FailedViews(sequence(32));
    views.onLeftUnplanned(view(1));
    views.onFailed();
    views.onDecided(sequence(32), view(40));
    expect(views).toMatchObject({ total: 1, sinceDecision: 1 });
  });
});
