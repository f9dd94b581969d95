import { FakeMember } from '../testing/fake-member';
import { clusterStatusAnswer } from './status-answers';

it('shows the room for tickets to every caller except a restricted client', () => {
  const member = new FakeMember();
  const room = { holder: 'acme/payer', tickets_per_day: 9, remembered_keys: 90, reclaimable_bytes: 0, days_left: 3 };
  member.quotas = { room };
  expect(clusterStatusAnswer(member, undefined).ticket_room).toEqual(room);
  expect(clusterStatusAnswer(member, 'ab'.repeat(32))).not.toHaveProperty('ticket_room');
});
