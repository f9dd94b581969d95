import { whileAuthorized } from './access-watch';

/** The call returns without waiting, so the periodic check cannot notice the revocation first. */
function revokeDuringCall(isRead: boolean): Promise<unknown> {
  let isCurrent = true;
  return whileAuthorized({ name: 'n0/agent', role: 'proposer', isCurrent: () => isCurrent }, isRead, () => {
    isCurrent = false;
    return 'result';
  });
}

describe('a call during which the caller loses its access', () => {
  it('withholds the result of a read', async () => {
    await expect(revokeDuringCall(true)).rejects.toMatchObject({ code: 'ACCESS_CHANGED' });
  });

  it('returns the result of a write', async () => {
    expect(await revokeDuringCall(false)).toBe('result');
  });
});
