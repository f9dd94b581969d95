import { type EpochTable, namedOperators } from '@concordat/protocol';
import { temporaryFolder } from '@concordat/tooling/testing';
import { fileOf, newParty } from '../testing/parties';
import { foundParty } from './found-party';
import { type PartyChange, partyChange, tableAfter } from './party-change';
import { type PartyFolder } from './party-folder';
import { trustParties } from './peers';

const root = temporaryFolder();
let folder: PartyFolder;
let four: EpochTable;

beforeAll(async () => {
  const founders = await Promise.all(['a', 'b', 'c', 'd'].map((name) => newParty(root.path, name)));
  folder = founders[0]!;
  const genesis = await foundParty(folder, founders.map(fileOf), { swarm: 'prod', certificates: 'bls-aggregate' });
  four = genesis.table;
  const later = await Promise.all(['e', 'f', 'g'].map((name) => newParty(root.path, name, genesis)));
  trustParties(folder, [...later, await newParty(root.path, 'other', { ...genesis, swarm: 'other' })].map(fileOf));
});
afterAll(root.remove);

const after = (...changes: PartyChange[]): EpochTable =>
  changes.reduce((table, change) => tableAfter(table, partyChange(folder, table, change)), four);

describe('adding and removing parties (organisations that each run one member)', () => {
  it.each<[string, PartyChange[], string, number, number]>([
    ['replaces a party', [{ removed: 'd', added: 'e' }], 'a b c e', 1, 3],
    [
      'raises the number of required operator approvals to remain a majority',
      [{ added: 'e' }, { added: 'f' }],
      'a b c d e f',
      1,
      4,
    ],
    [
      'keeps f unchanged when one of six parties is replaced',
      [{ added: 'e' }, { added: 'f' }, { removed: 'd', added: 'g' }],
      'a b c e f g',
      1,
      4,
    ],
    ['lowers f on request', [{ removed: 'd', f: 0, operatorThreshold: 2 }], 'a b c', 0, 2],
  ])('%s', (_, changes, parties, f, operatorThreshold) => {
    const table = after(...changes);
    const names = parties.split(' ');
    expect(table).toMatchObject({ f, operatorThreshold });
    expect(table.members.map(({ nodeId }) => nodeId)).toEqual(names);
    expect(namedOperators(table).map(({ name }) => name)).toEqual(names);
    expect(table.guards?.map(({ nodeId }) => nodeId)).toEqual(names.map((name) => `${name}-orchestrator`));
  });

  it.each<[PartyChange[], string]>([
    [[{ removed: 'd' }], 'must specify f'],
    [[{ removed: 'd', f: 0 }, { removed: 'c' }], 'must set a threshold'],
    [[{ removed: 'x', added: 'e' }], 'x is not an operator'],
    [[{ added: 'x' }], 'x is not a trusted party'],
    [[{ added: 'other' }], 'not created to join this swarm'],
  ])(
    'fails with an explanation if the change names an ineligible party or omits a required setting (%j)',
    (changes, message) => expect(() => after(...changes)).toThrow(message),
  );

  it.each<PartyChange>([
    { removed: 'd', added: 'e' },
    { removed: 'd', f: 0 },
  ])("can remove a party even if that party's operator key was already removed (change: %j)", (change) => {
    const table = tableAfter(four, { kind: 'operators', remove: [namedOperators(four)[3]!.key] });
    expect(tableAfter(table, partyChange(folder, table, change))).toEqual(after(change));
  });
});
