import { digest, toBase64Url } from '@concordat/protocol';
import { attestedBytes, isAttested } from './index';
import { basisOf, signatureOf } from './testing/bench';

const basis = basisOf();
const { hash, swarmId } = basis;
const bytes = attestedBytes(hash, swarmId, { envelope: 'a' }, [{ revision: 1 }]);
const by = (name: string, signer = name, signed = bytes) => ({
  node_id: name,
  signature: toBase64Url(signatureOf(signer, signed)),
});

describe("members' signatures on a response", () => {
  it.each<[string, unknown, boolean]>([
    ['sufficient from f + 1 members', [by('n0'), by('n3')], true],
    [
      'sufficient from f + 1 members despite malformed entries',
      [null, by('n0'), { node_id: 'n1', signature: '=' }, by('n3')],
      true,
    ],
    ['insufficient from f members', [by('n0')], false],
    ['counted once per member', [by('n0'), by('n0')], false],
    ['not counted for an unknown signer', [by('n0'), by('n9')], false],
    ["not counted under another member's name", [by('n0'), by('n1', 'n0')], false],
    ['not counted if they cover other bytes', [by('n0'), by('n1', 'n1', Uint8Array.of(1))], false],
    ['rejected if they outnumber the members', ['n0', 'n1', 'n2', 'n3', 'n0'].map((name) => by(name)), false],
    ['rejected if they are not a list', { length: 2 }, false],
  ])('are %s', (_, attestations, holds) => {
    expect(isAttested(basis, bytes, attestations)).toBe(holds);
  });

  it('cover the cluster id, the request and the result', () => {
    const all = [
      bytes,
      attestedBytes(hash, digest('1'.repeat(64)), { envelope: 'a' }, [{ revision: 1 }]),
      attestedBytes(hash, swarmId, { envelope: 'b' }, [{ revision: 1 }]),
      attestedBytes(hash, swarmId, { envelope: 'a' }, [{ revision: 2 }]),
    ];
    expect(new Set(all.map((each) => each.toHex())).size).toBe(all.length);
  });

  it("do not depend on the order of the response's fields", () => {
    const of = (answer: object) => attestedBytes(hash, swarmId, { envelope: 'a' }, answer);
    expect(of({ revision: 1, deleted: 0 })).toEqual(of({ deleted: 0, revision: 1 }));
  });
});
