import { nativeHash } from '@concordat/crypto';
import { Committee, createEpochTable, epoch, nodeId, sequence } from '@concordat/protocol';
import { openProofs } from './open-proofs';

const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`n${at}`), publicKey: new Uint8Array(32).fill(at + 1) }));
const first = createEpochTable({ members });
const table = {
  ...{ ...first, epoch: epoch(5), baseSequence: sequence(64) },
  members: first.members.map((member, at) => ({ ...member, isolated: at === 3 })),
};
const committee = new Committee(table, nativeHash);
const entry = (id: string, node: string, of: number) => ({ id, node_id: node, epoch: of });

it('the threat response service selects the newest usable proof of misbehaviour against each member that still has voting rights, even from a very long list', () => {
  const flood = Array.from({ length: 10_000 }, (_, at) => entry(`x${at}`, 'n1', 4));
  const evidence = [
    ...flood,
    entry('new', 'n1', 5),
    entry('old', 'n0', 3),
    entry('later', 'n0', 6),
    entry('n3', 'n3', 5),
  ];
  expect(openProofs({ evidence: [...evidence, entry('n2', 'n2', 4), entry('nobody', 'n9', 5)] }, committee)).toEqual([
    'new',
    'n2',
  ]);
});
