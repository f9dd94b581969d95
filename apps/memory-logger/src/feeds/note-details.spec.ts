import { nativeHash } from '@concordat/crypto';
import { clientId, type Epochs } from '@concordat/protocol';
import { argumentsDigest, TICKET_BOUNDS } from '@concordat/shared-state';
import { idOf } from '@concordat/shared-state/testing';
import { IDENTITY, PAID, receiptOf, TicketLog, verified } from '../testing/ticket-log';
import { NoteDetails } from './note-details';

let log: TicketLog;
beforeEach(async () => {
  log = await TicketLog.create();
});
afterEach(() => log.remove());

const listed = async () => verified(await log.list()).tickets;

it('the entry of a finished ticket has its receipt, arguments and names, and that of a waiting ticket has none', async () => {
  await log.finish({ state: 'granted' }, {});
  expect((await log.files.read(0, 1))[0]).not.toMatch(/amount|n0\/ann/);
  const names = Object.fromEntries(['agent', 'ann', 'bob', 'payer'].map((name) => [idOf(name), `n0/${name}`]));
  expect(await listed()).toMatchObject([{ isSigned: true, arguments: PAID.arguments, note: { names } }]);
});

it('a started ticket is logged without the signatures that permit its action', async () => {
  await log.finish({ state: 'started' });
  expect(verified(await log.list()).open).toMatchObject([{ note: { receipt: { attestations: [] } } }]);
});

it.each(['😀', '""'])('the largest arguments are logged and archived whole if they consist of %s', async (four) => {
  const text = JSON.stringify(four.repeat(TICKET_BOUNDS.largeArgumentBytes / 4 - 1));
  const digest = argumentsDigest(nativeHash, { ...PAID, arguments: text, salt: '' });
  log.client.tickets.argumentsOf = () => Promise.resolve(text);
  await log.finish({ arguments: null, arguments_bytes: Buffer.byteLength(text), digest });
  expect((await listed())[0]?.arguments === text).toBe(true);
  await log.pruneOnDay(399);
  expect((await listed())[0]?.arguments === text).toBe(true);
  await log.pruneOnDay(399, { ARCHIVE_MEBIBYTES_MAX: 0.5 });
  expect(await listed()).toMatchObject([{ isSigned: true, arguments: null }]);
});

it('a ticket is logged without signatures only after its receipt has failed four times', async () => {
  log.client.tickets.receipt = () => Promise.reject(new Error('overloaded'));
  for (let tries = 0; tries < 3; tries++) await expect(log.finish({})).rejects.toThrow('overloaded');
  await log.finish({});
  expect(await listed()).toMatchObject([{ isSigned: false, arguments: PAID.arguments }]);
  await expect(log.finish({})).rejects.toThrow('overloaded');
});

it('a Byzantine member cannot make a receipt too long for the log', async () => {
  const junk = 'x'.repeat(200_000);
  log.client.tickets.receipt = (ticket) => {
    const receipt = receiptOf(ticket as typeof PAID);
    const padded = receipt.attestations.map((each) => ({ ...each, junk }));
    return Promise.resolve({ ...receipt, attestations: [...padded, { node_id: 'n3', signature: junk }] });
  };
  await log.finish({});
  expect(await listed()).toMatchObject([{ isSigned: true }]);
});

it('an entry has the name of an operator who was removed before it was logged', async () => {
  const { table } = IDENTITY.genesis;
  const newest = { table: { ...table, operators: [] } };
  const follower = { epochs: { all: [{ table }, newest], newest } as unknown as Epochs, catchUp: jest.fn() };
  const details = new NoteDetails({
    swarmId: IDENTITY.swarmId,
    follower,
    client: log.client,
    logger: { warn: jest.fn() },
  });
  const by = clientId(nativeHash, table.operators[0]!);
  const note = { about: 'access', revision: 1, time: 0, by, party: null, request: {}, client: null } as const;
  expect(await details.complete([{ note, change: { kind: 'terms', key: '', revision: 1, value: '' } }])).toEqual([
    { ...note, names: { [by]: 'operator:operator-1' } },
  ]);
});
