import { portableHash, toBase64Url, utf8Length } from '@concordat/protocol';
import { validateRequest } from '../read-request';
import { isFailure } from '../results';
import { Bench, idOf } from '../testing/bench';
import { type Answer, outcomeOf, TERMS, TicketBench } from '../testing/ticket-bench';
import { TICKET_BOUNDS } from './bounds';
import type { Ask } from './requests';
import { splitArguments, type SplitRequest } from './split-arguments';
import { partHash } from './uploads';

const KIB = 1024;
const MIB = KIB * KIB;

/** Returns canonical JSON of this size, whose parts all differ. */
function textOf(bytes: number): string {
  const numbers = Array.from({ length: bytes / 2 }, (_, index) => index).join();
  return `"${numbers.slice(0, bytes - 2)}"`;
}

const TEXT = textOf(24 * KIB);
const split = (key = 'a', text = TEXT, batchBytesMax = 0): SplitRequest =>
  splitArguments(portableHash, { op: 'ask', kind: 'pay', key, cost_max: 0 }, text, batchBytesMax);

let bench: TicketBench;
beforeEach(() => {
  bench = new TicketBench();
});

const upload = ({ uploads }: Pick<SplitRequest, 'uploads'>, name = 'agent'): Answer | undefined =>
  uploads.map((each) => bench.run(name, each)).find(isFailure);
const request = (whole = split(), name = 'agent'): Answer => upload(whole, name) ?? bench.run(name, whole.ask);
const created = (key = 'a'): number => request(split(key)).ticket?.id ?? 0;
/** Leaves room for two tickets of one requester, eight open tickets, and two ended tickets. */
const limitState = (): Answer => bench.run('operator', { op: 'set_limits', bytes: 32 * TEXT.length });

/** Returns a ticket's arguments, or the error code. */
function read(ticket: number, part = 0): string {
  const answer = bench.run('ann', { op: 'get_arguments', ticket, part }) as Answer & { text: string; more: boolean };
  return answer.error ?? (answer.more ? answer.text + read(ticket, part + 1) : answer.text);
}

describe('a ticket whose large action arguments are uploaded in parts', () => {
  it('is created only after all parts are uploaded, in any order', () => {
    const { ask, uploads } = split();
    upload({ uploads: uploads.slice(1, 2) });
    expect(bench.run('agent', ask)).toMatchObject({ error: 'PARTS_MISSING', missing: [0, 2] });
    const { ticket } = request({ ask, uploads: [...uploads].reverse() });
    expect(ticket).toMatchObject({ state: 'asked', arguments: null, arguments_bytes: TEXT.length, digest: ask.digest });
    expect([read(ticket!.id), read(ticket!.id, 1)]).toEqual([TEXT, 'INVALID_FIELD']);
    expect(bench.state.usage.bytes).toBeLessThan(TEXT.length + 4 * KIB);
  });

  it('is returned to a client that retries the ticket request, without a second upload', () => {
    const id = created();
    const { written } = bench;
    expect(bench.run('other', split().ask)).toMatchObject({ repeated: true, ticket: { id } });
    expect([upload(split()), bench.written]).toEqual([undefined, written]);
    expect(outcomeOf(request(split('a', textOf(20 * KIB))))).toBe('KEY_REUSED');
  });

  it('can be requested again after it expires', () => {
    const again = created();
    bench.expire(again);
    const { ticket } = request({ ...split(), ask: { ...split().ask, again } });
    expect([ticket?.state, read(ticket!.id)]).toEqual(['asked', TEXT]);
  });

  it('preserves a multi-byte character that spans two uploaded parts', () => {
    const text = JSON.stringify('😀'.repeat(40_000));
    expect(read(request(split('a', text, MIB)).ticket!.id)).toBe(text);
  });

  it.each<[string, Partial<Ask>, string]>([
    ['another digest', { digest: '0'.repeat(64) }, 'ARGUMENTS_DIFFER'],
    ['another resource', { resource: 'bank' }, 'ARGUMENTS_DIFFER'],
    ['parts in another order', { parts: [...split().ask.parts!].reverse() }, 'ARGUMENTS_DIFFER'],
    ['no parts', { parts: [] }, 'INVALID_FIELD'],
    ['the parts of another idempotency key', { key: 'b' }, 'PARTS_MISSING'],
  ])(
    'is refused if its request does not match the upload, which stays usable (request with %s)',
    (_, fields, error) => {
      expect(outcomeOf(request({ ...split(), ask: { ...split().ask, ...fields } }))).toBe(error);
      expect(outcomeOf(bench.run('agent', split().ask))).toBe('asked');
    },
  );

  it('is refused if the request has both uploaded parts and inline arguments', () => {
    expect(outcomeOf(bench.ask({ parts: split().ask.parts! }))).toBe('INVALID_FIELD');
  });

  it.each([
    ['a duplicate field', `{"a":${TEXT},"a":1}`],
    ['white space', ` ${TEXT}`],
    ['deep nesting', '['.repeat(10_000) + ']'.repeat(10_000)],
    ['a size small enough to send inline', textOf(16 * KIB)],
    ['one byte more than 1 MiB', JSON.stringify('x'.repeat(MIB - 1))],
  ])('is refused for arguments with %s', (_, text) => {
    expect(outcomeOf(request(split('a', text, MIB)))).toBe('INVALID_FIELD');
  });

  it('is refused if the uploaded bytes are not valid UTF-8', () => {
    const bytes = new Uint8Array(20 * KIB).fill(0x80);
    bench.run('agent', { op: 'upload_arguments', kind: 'pay', key: 'a', data: toBase64Url(bytes) });
    expect(bench.run('agent', { ...split().ask, parts: [partHash(portableHash, bytes)] }).error).toBe(
      'ARGUMENTS_DIFFER',
    );
  });

  it('keeps its arguments after a restore from a snapshot, while uploads that belong to no ticket are discarded', () => {
    const ids = [created('a'), created('b')];
    bench.revoke(ids[1]!);
    upload(split('c'));
    bench.succeed();
    expect(ids.map((id) => read(id))).toEqual([TEXT, TEXT]);
    bench.run('operator', { op: 'resume', scope: 'all' });
    expect(bench.run('agent', split('c').ask).missing).toEqual([0, 1, 2]);
    bench.time += TERMS.keep_ms!;
    bench.ask();
    expect(bench.state.usage.bytes).toBeLessThan(2 * TEXT.length);
  });

  it('cannot be requested in the older protocol version 2', () => {
    expect(validateRequest(split().ask, 2)).toMatchObject({ reason: 'unknown_field', params: { field: 'parts' } });
    expect(validateRequest(split().uploads[0], 2)).toMatchObject({ reason: 'not_choice', params: { field: 'op' } });
    const ticket = bench.ask().ticket!;
    expect(['arguments_bytes' in ticket, read(ticket.id)]).toEqual([false, ticket.arguments]);
  });

  it('may have 1 MiB of arguments, but at most two tickets of that size are created per consensus batch', () => {
    const plain = new Bench();
    plain.ask('operator', { op: 'set_policy', ...TERMS, budget: null });
    const text = JSON.stringify('"'.repeat(MIB / 2 - 1));
    const { ask, uploads } = split('a', text);
    const keys = ['a', 'b', 'c'];
    for (const key of keys) for (const at of [0, 1, 127]) plain.ask('agent', { ...uploads[at]!, key });
    const results = keys.flatMap((key) => plain.envelope('agent', [{ ...ask, key }])) as Answer[];
    expect([utf8Length(text), ...results.map(outcomeOf)]).toEqual([MIB, 'asked', 'asked', 'ENVELOPE_FULL']);
  });
});

describe('an upload of ticket arguments', () => {
  it('is rejected if the policy does not list the requester, or an operator has suspended the requester', () => {
    bench.policy({ requesters: [idOf('agent')] });
    bench.run('operator', { op: 'halt', scope: 'agent', name: idOf('agent') });
    const errors = ['ann', 'n0', 'agent'].map((name) => upload(split(), name)?.error);
    expect(errors).toEqual(['NOT_PERMITTED', 'NOT_PERMITTED', 'HALTED']);
  });

  it.each(['', '=', toBase64Url(new Uint8Array(64 * KIB + 1))])(
    'is refused if its data is empty, malformed or too large (sample %#)',
    (data) => {
      expect(bench.run('agent', { ...split().uploads[0]!, data }).error).toBe('INVALID_FIELD');
    },
  );

  it('changes nothing when it is repeated', () => {
    upload(split());
    const { written } = bench;
    bench.time++;
    expect([upload(split()), bench.written]).toEqual([undefined, written]);
  });

  it('by an anonymous client cannot be used by an authenticated client or overwritten by another anonymous client', () => {
    upload(split(), 'n0');
    upload(split('a', JSON.stringify('x'.repeat(24 * KIB))), 'n1');
    expect(bench.run('agent', split().ask).error).toBe('PARTS_MISSING');
    expect(read(bench.run('n2', split().ask).ticket!.id)).toBe(TEXT);
  });

  it('is deleted after a timeout if no ticket request uses it', () => {
    limitState();
    for (const key of ['a', 'b']) upload(split(key));
    bench.refusalsMayDrop = true;
    bench.time += TICKET_BOUNDS.uploadMs - 1;
    expect(upload(split('c'))?.error).toBe('STATE_FULL');
    bench.time++;
    expect(upload(split('c'))).toBeUndefined();
    bench.time += TICKET_BOUNDS.uploadMs;
    bench.ask();
    expect(bench.state.usage.bytes).toBeLessThan(4 * KIB);
  });
});

describe('storage for large ticket arguments', () => {
  beforeEach(() => void limitState());

  it('rejects uploads above the per-requester or total limit, and has room again when a ticket ends', () => {
    const [first] = [created('a'), created('b')];
    expect(upload(split('c'))).toMatchObject({ limit: 'requester_arguments', max: 2 * TEXT.length });
    for (const name of 'uvwxyz') expect(outcomeOf(request(split(name), name))).toBe('asked');
    expect(upload(split('c'), 'late')).toMatchObject({ limit: 'open_arguments', max: 8 * TEXT.length });
    expect(outcomeOf(bench.ask())).toBe('asked');
    bench.expire(first);
    expect(outcomeOf(request(split('c')))).toBe('asked');
  });

  it("charges a ticket's full argument size to the requester's quota, even if the uploaded parts are identical", () => {
    const whole = split('a', JSON.stringify('x'.repeat(100 * KIB)));
    expect([upload(whole), bench.run('agent', whole.ask).limit]).toEqual([undefined, 'requester_arguments']);
  });

  it("charges at least 8 KiB of the requester's quota for each uploaded part, however small", () => {
    const errors = Array.from('abcdefg', (key) => bench.run('agent', { ...split(key).uploads[0]!, data: 'AA' }).error);
    expect(errors.indexOf('STATE_FULL')).toBe(6);
  });

  it("rejects an upload when key-value data has used up the cluster's storage limit", () => {
    for (let key = 0; key < 12; key++) bench.run('operator', { op: 'put', key: `${key}`, value: 'x'.repeat(63 * KIB) });
    expect(upload(split())?.limit).toBe('bytes');
  });

  it('discards the arguments of older finished tickets, but keeps those of unfinished and recently finished tickets', () => {
    const unsure = created('unsure');
    for (const name of ['ann', 'bob']) bench.vote(unsure, name);
    bench.start(unsure);
    bench.finish(unsure, 'unsure');
    const ended = Array.from('abcd', (key) => bench.revoke(created(key)).ticket!.id);
    expect([unsure, ...ended].map((id) => read(id))).toEqual([
      TEXT,
      'ARGUMENTS_DROPPED',
      'ARGUMENTS_DROPPED',
      TEXT,
      TEXT,
    ]);
    expect(bench.state.usage.bytes).toBeLessThan(4 * TEXT.length);
  });
});
