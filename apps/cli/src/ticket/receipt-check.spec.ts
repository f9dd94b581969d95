import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ticketReceipt } from '@concordat/client/internal';
import type { TicketReceipt } from '@concordat/client/verify';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { openSwarmState } from '@concordat/local-swarm';
import { Committee, type EpochTable, swarmId, toBase64Url } from '@concordat/protocol';
import { attestedBytes } from '@concordat/shared-state';
import { EXIT, readMemberKey } from '@concordat/tooling';
import { temporaryFolder, ticketOf } from '@concordat/tooling/testing';
import { run } from '../testing/captured';
import { chainOf } from '../testing/decision';

const folder = temporaryFolder();
const at = (name: string): string => join(folder.path, name);
afterAll(folder.remove);

const { genesis, genesisFile, members } = openSwarmState({ folder: at('swarm'), swarm: 'local' });
const keys = members.map(({ keyFile }) => readMemberKey(keyFile));
const ticket = ticketOf({ state: 'done', cost: 90 });

function receiptOf(table: EpochTable, signers = 2): TicketReceipt {
  const id = swarmId(nativeHash, genesis);
  const bytes = attestedBytes(nativeHash, id, { ticket: ticket.id, revision: ticket.revision }, ticket);
  const attestations = keys.slice(0, signers).map(({ privateKey }, index) => ({
    node_id: `node-${index}`,
    signature: toBase64Url(signatureSuite('ed25519').sign(privateKey, bytes)),
  }));
  return ticketReceipt(id, new Committee(table, nativeHash), ticket, attestations);
}

function verify(text: string, ...args: string[]): ReturnType<typeof run> {
  writeFileSync(at('receipt.json'), text);
  return run(['verify', at('receipt.json'), '--genesis', genesisFile, ...args]);
}

describe("`concordat verify` with a signed receipt of a ticket's state", () => {
  const good = JSON.stringify(receiptOf(genesis.table));

  it.each([
    ['accepts a receipt signed by f + 1 members', good, EXIT.done, 'ticket 7 was in the state "done"'],
    ['rejects a modified cost', good.replace('"cost":90', '"cost":91'), EXIT.no, 'signatures do not match'],
    ['rejects a duplicate field', good.replace('"cost":90', '"cost":9,"cost":90'), EXIT.no, 'appears twice'],
    [
      'rejects a receipt signed by one member',
      JSON.stringify(receiptOf(genesis.table, 1)),
      EXIT.no,
      'signatures do not match',
    ],
  ])('%s', async (_, text, exitCode, says) => {
    expect(await verify(text)).toMatchObject({ exitCode, out: expect.stringContaining(says) as string });
  });

  it('needs the chain of signed membership changes if the receipt was issued after a membership change', async () => {
    const { table, chain } = chainOf(genesis, keys);
    const text = JSON.stringify(receiptOf(table));
    writeFileSync(at('epochs.json'), JSON.stringify(chain));
    expect((await verify(text)).exitCode).toBe(EXIT.unjudged);
    const { out } = await verify(text, '--epochs', at('epochs.json'), '--json');
    expect(JSON.parse(out)).toEqual({ holds: true, epoch: 1, ticket });
  });
});
