import { getOrInsert } from './get-or-insert';

it.each([false, 0, 'text'])('getOrInsert creates the value %j only once', (value) => {
  const map = new Map<string, unknown>();
  const create = jest.fn(() => value);
  expect(getOrInsert(map, 'key', create)).toBe(value);
  expect(getOrInsert(map, 'key', create)).toBe(value);
  expect(create).toHaveBeenCalledTimes(1);
});
