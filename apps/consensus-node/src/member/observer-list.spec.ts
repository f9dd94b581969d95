import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Category, type MemberIndex, utf8Bytes } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { ordered } from '../api/proposed';
import { ObserverList, OBSERVERS_MAX } from './observer-list';

describe('the list of observers', () => {
  const warn = jest.fn();
  let dataDir: string;
  let nowMs: number;
  let members: string[];
  let list: ObserverList;

  const open = (): ObserverList =>
    new ObserverList({
      dataDir,
      committee: () => ({ indexOf: (node) => (members.includes(node) ? (0 as MemberIndex) : undefined) }),
      monotonicMs: () => nowMs,
      logger: { warn },
    });
  const names = (of = list): string[] => of.all.map(({ node_id: node }) => node);

  async function execute(text: string, category: Category = 'configuration'): Promise<void> {
    const member = new FakeMember();
    await ordered(member, category, utf8Bytes(text), 1_000);
    for (const record of member.decisions.records) list.onExecuted(record);
  }
  const register = (node: string): Promise<void> => execute(JSON.stringify({ observer: { node_id: node } }));

  beforeEach(() => {
    dataDir = mkdtempSync(join(tmpdir(), 'concordat-observers-'));
    nowMs = 0;
    members = ['n0'];
    warn.mockClear();
    list = open();
  });
  afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

  it('keeps the newest registration of each node, up to its limit', async () => {
    const nodes = Array.from({ length: OBSERVERS_MAX + 1 }, (_, index) => `o${index}`);
    for (const node of [...nodes, 'o1']) await register(node);
    expect(names()).toEqual([...nodes.slice(2), 'o1']);
  });

  it('ignores other values, other categories and members', async () => {
    for (const text of ['null', '{"observer":"a"}', '{"observer":{"node_id":"a b"}}']) await execute(text);
    await execute('{"observer":{"node_id":"a"}}', 'general');
    await register('n0');
    expect(names()).toEqual([]);
  });

  it('does not list a node again that became a member and left', async () => {
    await register('a');
    members.push('a');
    list.onEpochBegan();
    members.pop();
    expect(names()).toEqual([]);
  });

  it('is saved at once, and then at most once a second', async () => {
    await register('a');
    await register('b');
    expect(names(open())).toEqual(['a']);
    nowMs = 1_000;
    list.saveIfDue();
    expect([names(open()), warn.mock.calls]).toEqual([['a', 'b'], []]);
  });

  it('only warns if its file is damaged, or cannot be written', async () => {
    writeFileSync(join(dataDir, 'observers.json'), '[{');
    list = open();
    rmSync(dataDir, { recursive: true });
    await register('a');
    expect([names(), warn.mock.calls.length]).toEqual([['a'], 2]);
  });
});
