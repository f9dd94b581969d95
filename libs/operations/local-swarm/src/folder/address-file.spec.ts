import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { type Addresses, readAddresses, writeAddresses } from './address-file';

const ADDRESSES: Addresses = {
  swarm: 'local',
  swarm_id: 'id',
  pid: 2,
  ready: true,
  nats_url: null,
  nodes: [{ node_id: 'node-0', url: 'http://127.0.0.1:8002' }],
  guards: [{ name: 'validator', url: 'http://127.0.0.1:8101' }],
};

describe("the file that lists a local cluster's addresses", () => {
  const folder = temporaryFolder();
  const file = join(folder.path, 'addresses.json');
  beforeEach(() => writeAddresses(folder.path, ADDRESSES));
  afterAll(() => folder.remove());

  it('returns the addresses that were written', () => {
    expect(readAddresses(folder.path)).toMatchObject(ADDRESSES);
  });

  it.each([
    { format: 'concordat.addresses.v2' },
    { folder: null },
    { swarm: 1 },
    { swarm_id: null },
    { pid: '2' },
    { ready: 'true' },
    { nats_url: 4222 },
    { nodes: {} },
    { nodes: [null] },
    { nodes: [{ node_id: 'node-0', url: 'http://member.example:8002' }] },
    { guards: [{ url: 'http://127.0.0.1:8101' }] },
  ])('is ignored if it has the invalid field %j', (change) => {
    writeFileSync(file, JSON.stringify({ ...(JSON.parse(readFileSync(file, 'utf8')) as object), ...change }));
    expect(readAddresses(folder.path)).toBeUndefined();
  });
});
