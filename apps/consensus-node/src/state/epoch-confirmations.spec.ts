import { nativeHash, signatureSuite } from '@concordat/crypto';
import { Committee, digest, epoch, Epochs, sequence } from '@concordat/protocol';
import { confirmationBytes, isConfirmed } from '@concordat/shared-state';
import { FakeMember } from '../testing/fake-member';

const NONCE = digest('7'.repeat(64));

describe('a member that is asked to confirm that a membership epoch is still current', () => {
  let member: FakeMember;
  beforeEach(() => {
    member = new FakeMember();
    jest.spyOn(member.shared, 'until').mockImplementation((holds) => Promise.resolve(holds()));
  });
  afterEach(() => member.shared.stop());

  const at = (executed: number, boundary: number): unknown =>
    jest.spyOn(member, 'state').mockReturnValue({ executed, boundary } as ReturnType<FakeMember['state']>);

  it.each([{}, { n0: 'silent' }, { n0: 'lies' }, { n2: 'refuses' }] as const)(
    'collects a quorum of signatures without running consensus if at most one peer is faulty (faults: %j)',
    async (faults) => {
      const { committee, swarmId, sharing } = member;
      sharing.faults = faults;
      const { signatures } = await member.confirmations.collect(NONCE);
      const basis = { committee, verify: signatureSuite('ed25519').verify };
      expect(isConfirmed(basis, confirmationBytes(swarmId, committee, NONCE), signatures)).toBe(true);
      expect(sharing.ordered).toEqual([]);
    },
  );

  it('returns a NOT_ATTESTED error if fewer than a quorum of members sign the confirmation', async () => {
    member.sharing.faults = { n0: 'lies', n2: 'refuses' };
    await expect(member.confirmations.collect(NONCE)).rejects.toMatchObject({ code: 'NOT_ATTESTED' });
  });

  it('refuses once it has executed the last batch of that epoch', async () => {
    at(31, 32);
    expect(await member.confirmations.own(NONCE, 0)).toMatchObject({ signatures: [{ node_id: 'n1' }] });
    at(32, 32);
    await expect(member.confirmations.own(NONCE, 0)).rejects.toMatchObject({ code: 'BEHIND' });
    await expect(member.confirmations.collect(NONCE)).rejects.toMatchObject({ code: 'BEHIND' });
  });

  it("refuses if it knows that the epoch has ended, even while it is still executing that epoch's batches", async () => {
    const next = new Committee(
      { ...member.committee.table, epoch: epoch(1), baseSequence: sequence(1024) },
      nativeHash,
    );
    const newest = jest.spyOn(Epochs.prototype, 'newest', 'get').mockReturnValue(next);
    await expect(member.confirmations.own(NONCE, 0).finally(() => newest.mockRestore())).rejects.toMatchObject({
      code: 'BEHIND',
    });
  });

  it('refuses if it is in a different epoch itself', async () => {
    await expect(member.confirmations.own(NONCE, 1)).rejects.toMatchObject({ code: 'BEHIND' });
  });
});
