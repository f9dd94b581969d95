import { ItemRequests } from './item-requests';

describe('requests for a missing batch', () => {
  it('back off after each round of members, and start again once the batch was not missing', () => {
    const requests = new ItemRequests();
    const askedAt: number[] = [];
    for (let tick = 0; tick < 52; tick++) {
      requests.onTick();
      if ((tick < 40 || tick >= 50) && requests.take('batch', 2)) askedAt.push(tick);
    }
    expect(askedAt).toEqual([0, 1, 2, 4, 6, 10, 14, 22, 30, 38, 50, 51]);
  });
});
