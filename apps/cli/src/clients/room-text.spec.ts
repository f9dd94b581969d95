import { roomFields } from './room-text';

it.each([
  [0, '31'],
  [7200, '31; their tickets free 7200 bytes when the room is needed'],
  [3 * 2 ** 20, '31; their tickets free 3.0 MiB when the room is needed'],
])('shows remembered keys with %i reclaimable bytes as %j', (bytes, text) => {
  const forecast = { tickets_per_day: 31, remembered_keys: 31, reclaimable_bytes: bytes, days_left: 2 };
  expect(roomFields('alpha/payer', forecast)).toContainEqual(['remembered keys', text]);
});
