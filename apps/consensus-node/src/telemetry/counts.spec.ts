import { sequence, view } from '@concordat/protocol';
import { FailedViews } from './counts';

describe('the count of failed HotStuff views', () => {
  it('is the number of elapsed views minus the number of blocks decided in the epoch', () => {
    const views = new FailedViews(sequence(32));
    views.onDecided(sequence(33), view(1));
    expect(views).toMatchObject({ total: 0, sinceDecision: 0 });
    views.onDecided(sequence(36), view(6));
    expect(views).toMatchObject({ total: 2, sinceDecision: 0 });
  });

  it('rises as soon as a view fails, and does not count that view again when the next block is decided', () => {
    const views = new FailedViews(sequence(0));
    views.onDecided(sequence(1), view(1));
    views.onFailed();
    views.onFailed();
    expect(views).toMatchObject({ total: 2, sinceDecision: 2 });
    views.onDecided(sequence(2), view(4));
    expect(views).toMatchObject({ total: 2, sinceDecision: 0 });
  });

  it('includes neither the skipped views nor the planned end of a long term', () => {
    const views = new FailedViews(sequence(0), true);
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
    const views = new FailedViews(sequence(0), true);
    views.onLeftUnplanned(view(10));
    views.onDecided(sequence(decided), view(decided));
    views.onFailed();
    expect(views.total).toBe(total);
  });

  it('ignores decisions from an earlier epoch, and does not decrease when a decision arrives out of order', () => {
    const views = new FailedViews(sequence(32));
    views.onDecided(sequence(32), view(40));
    expect(views.total).toBe(0);
    views.onDecided(sequence(34), view(5));
    views.onDecided(sequence(33), view(1));
    expect(views.total).toBe(3);
  });
});
