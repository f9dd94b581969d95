import { readmissionWarnings } from './key-replacement';

it('names only the pending changes that would admit a revoked client again', () => {
  const pending = [
    { op: 'replace_client_key', id: 'other' },
    { op: 'replace_client_key', id: 'payer' },
    { op: 'free_client', id: 'payer' },
  ].map((request, index) => ({ id: `change-${index}`, change: { kind: 'state', request } }));
  expect(readmissionWarnings(pending as never, 'payer')).toEqual([expect.stringContaining('change withdraw change-1')]);
});
