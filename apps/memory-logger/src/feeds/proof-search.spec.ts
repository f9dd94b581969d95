import { toBase64Url } from '@concordat/protocol';
import { ProofSearch } from './proof-search';
import { type Fault } from './threat-feed';

const fault = (member: string): Fault => ({ node_id: member, kind: 'equivocation', message: 'commit', epoch: 0 });

/**
 * Returns an evidence search that queries fake members. `records` maps each member to the members against which it has
 * evidence. Each result page contains one proof.
 */
function searchAmong(records: Readonly<Record<string, readonly string[]>>) {
  const asked: string[] = [];
  const heard: string[] = [];
  const ask = (_: string, question: object = {}, { node = '' } = {}): Promise<unknown> => {
    const { id, after } = question as { readonly id?: string; readonly after?: string };
    asked.push(`${node} ${id ?? 'list'}`);
    const accused = records[node] ?? [];
    if (id !== undefined) return Promise.resolve({ proof: toBase64Url(Buffer.from(id)) });
    const at = after === undefined ? 0 : accused.indexOf(after) + 1;
    const evidence = accused.slice(at, at + 1).map((member) => ({ id: member, ...fault(member) }));
    return Promise.resolve({ evidence, next: at + 1 < accused.length ? accused[at] : null });
  };
  const threats = {
    knows: ({ node_id: member }: Fault) => heard.includes(member),
    onProof: (proof: Uint8Array) => Promise.resolve(void heard.push(Buffer.from(proof).toString())),
  };
  return { search: new ProofSearch({ ask, threats, members: () => Object.keys(records) }), asked, heard };
}

it('the audit logger queries the members for proofs of misbehaviour in turn, and fetches each proof once', async () => {
  const { search, asked, heard } = searchAmong({ n0: ['n2', 'n3'], n1: ['n3'], n2: [] });
  expect([await search.askNext(), await search.askNext(), await search.askNext()]).toEqual([true, false, false]);
  expect(heard).toEqual(['n2', 'n3']);
  expect(asked).toEqual(['n0 list', 'n0 n2', 'n0 list', 'n0 n3', 'n1 list', 'n2 list']);
});

it('the audit logger moves on to the next member if one member lists too many proofs of misbehaviour', async () => {
  const endless = Array.from({ length: 100 }, (_, at) => `x${at}`);
  const { search, heard } = searchAmong({ n0: endless, n1: ['n0'] });
  await search.askNext();
  expect(heard).toHaveLength(2);
  await search.askNext();
  expect(heard).toContain('n0');
});
