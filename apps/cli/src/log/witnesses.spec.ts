import { RecordedSwarm } from '@concordat/recovery/testing';
import { witnessesIn } from './witnesses';

const { table } = new RecordedSwarm().genesis;
const context = {
  servers: ['https://localhost'],
  members: ['n0', 'n1', 'departed'].map((nodeId) => ({ nodeId, url: `https://${nodeId}` })),
};

describe("the audit log's witnesses in a context", () => {
  it('are its current members, each under one address', () => {
    expect(witnessesIn(context, 1, table)).toEqual(['https://n0', 'https://n1']);
  });

  it('are its servers, if there are more than f, while the members accept no key proofs', () => {
    const older = { ...table, members: table.members.map((member) => ({ ...member, protocol: 3 })) };
    expect(witnessesIn(context, 1, older)).toBeUndefined();
    expect(witnessesIn(context, 0, older)).toEqual(context.servers);
  });
});
