import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { asciiBytes, Committee, isRejection, millis } from '@concordat/protocol';
import { FakeMember, MEMBER_KEYS, OPERATOR } from '../testing/fake-member';

const suite = signatureSuite('ed25519');

describe('the client rate limit that the threat response service imposes', () => {
  it('does not apply to requests signed by an operator or a member', async () => {
    const member = new FakeMember();
    const { table } = member.committee;
    const members = table.members.map((each) => ({ ...each, protocol: 3 }));
    Object.assign(member, { committee: new Committee({ ...table, members }, nativeHash), decidesAtOnce: false });
    jest.spyOn(member.control.clients, 'take').mockReturnValue(false);
    const content = { value: asciiBytes('1'), metadata: new Uint8Array(0), expiresAt: millis(member.now() + 5_000) };
    const requests = [{ ...content, category: 'general', priority: 'normal', proposer: '' } as const];
    const outcomes = [suite.generate(), OPERATOR, MEMBER_KEYS[0]!].map(async ({ privateKey }) => {
      const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: member.swarmId });
      const outcome = await member.gateway.submit(signer.signEnvelope({ firstNonce: 1n, requests }).bytes);
      return isRejection(outcome) ? outcome.code : 'accepted';
    });
    expect(await Promise.all(outcomes)).toEqual(['rate_limited', 'accepted', 'accepted']);
  });
});
