import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AdmittedClient, type PolicyTerms } from '@concordat/client';
import { signatureSuite } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { policyWithDefaults } from '@concordat/shared-state';
import { readGenesisFile } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../testing/captured';
import { keyWarnings } from './key-review';
import { originWarnings } from './key-warnings';

const folder = temporaryFolder();
const policy = policyWithDefaults({ name: 'pay', kinds: [], requesters: [], executors: [], rule: 2 }, 1);
afterAll(folder.remove);

const passkey = (id: string, party: string, host: string, state = 'admitted'): [string, AdmittedClient] => [
  id,
  { id, party, state, passkey: { origin: `https://${host}`, algorithm: 'ES256' } } as AdmittedClient,
];
const RECORDS = new Map([
  passkey('ann', 'acme', 'acme.example'),
  passkey('abe', 'acme', 'acme.example'),
  passkey('amy', 'acme', 'second.example'),
  passkey('old', 'acme', 'acme.example', 'revoked'),
  passkey('gus', 'globex', 'globex.example'),
  passkey('gil', 'globex', 'acme.example'),
]);
const BY_ORIGIN = "at https://acme.example alone can satisfy the policy's rule";
const of = (...ids: string[]): Partial<PolicyTerms> => ({ approvers: ids.map((id) => ({ id })) });
const CAPPED: Partial<PolicyTerms> = {
  approvers: ['ann', 'abe', 'gus'].map((id) => ({ id, tags: { operator: id.charAt(0) } })),
  caps: [{ tag: 'operator', percent: 50 }],
  rule: 'majority',
};

it.each<[string, Partial<PolicyTerms>, ...string[]]>([
  ['two approvers at one origin', of('ann', 'abe', 'gus'), BY_ORIGIN],
  ['two parties at one origin', of('ann', 'gil'), BY_ORIGIN],
  ['two origins of one party', of('ann', 'amy'), 'that acme admitted'],
  ['a second key', { approvers: [{ id: 'ann' }, { id: 'gus', keys: ['gus', 'abe'] }] }, BY_ORIGIN],
  ['a tier', { ...of('ann', 'abe', 'gus'), rule: 3, tiers: [{ up_to: 9, rule: 2 }] }, 'costs up to 9 (2).'],
  ['weights', { approvers: [{ id: 'ann', weight: 2 }, { id: 'abe' }, { id: 'gus' }], rule: 3 }, BY_ORIGIN],
  ['a cap', CAPPED],
  ['two keys of one approver', { approvers: [{ id: 'ann', keys: ['ann', 'abe'] }, { id: 'gus' }] }],
  ['a revoked passkey and a key file', of('ann', 'old', 'file')],
  ['rules of at most one vote', { ...of('ann', 'abe'), rule: 1, tiers: [{ up_to: 9, rule: 0 }] }],
])('the warning about one origin accounts for %s', (_, terms, ...expected) => {
  expect(originWarnings({ ...policy, ...terms }, RECORDS)).toEqual(
    expected.map((text) => expect.stringContaining(text) as string),
  );
});

it('the warning about one origin appears only in a swarm of parties', async () => {
  const genesis = join(folder.path, 'genesis.json');
  await run(['setup', 'genesis', '--nodes', '2', '--keys', join(folder.path, 'keys'), '--out', genesis]);
  const swarm = { clients: { parties: ['node-0', 'node-1'] } };
  const after = { ...policy, ...of('ann', 'abe') };
  const warnings = (): string[] => keyWarnings(swarm, { before: after, after }, RECORDS, { genesis });
  expect(warnings()).toEqual([]);
  const founded = readGenesisFile(genesis);
  const table = {
    ...founded.table,
    operators: [signatureSuite('ed25519').generate().publicKey],
    operatorNames: ['node-0'],
  };
  writeFileSync(genesis, JSON.stringify(genesisToJson({ ...founded, table })));
  expect(warnings()).toHaveLength(1);
});
