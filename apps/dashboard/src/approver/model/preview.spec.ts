import type { Ticket } from '@concordat/shared-state';
import { previewOf } from './preview';

describe('the preview of a ticket', () => {
  it.each<[string, Partial<Ticket>, string]>([
    ['omits the amount', { arguments: '{"cents":5,"to":"Acme"}', cost_from: '/cents' }, 'to: "Acme"'],
    ['starts with the resource', { resource: 'bank', arguments: '{"cents":5}' }, 'bank, cents: 5'],
    ['shows arguments without names', { arguments: '["rm",1]' }, '["rm",1]'],
    ['is empty for secret arguments', { arguments: null }, ''],
    [
      'shortens a value between characters',
      { arguments: `{"a":"${'😀'.repeat(99)}","b":1}` },
      `a: "${'😀'.repeat(19)}…, b: 1`,
    ],
    ['has at most 160 characters', { arguments: `"${'x'.repeat(999)}"` }, `"${'x'.repeat(159)}…`],
  ])('%s', (_, fields, expected) => {
    expect(previewOf({ resource: '', ...fields } as Ticket)).toBe(expected);
  });
});
