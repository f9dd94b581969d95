import { toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import type { StateChange } from '../changes/types';
import { Bench, idOf, keyOf, signatureOf } from '../testing/bench';
import { admissionOf } from '../testing/client-bench';
import { approvalBy, OPERATORS, withThreshold } from '../testing/threshold-bench';
import { replacementBytes } from './client-record';

type Request = StateChange['request'];

let bench: Bench;

const approve = (operator: string, request: Request, revision = bench.state.revision): unknown =>
  bench.ask(operator, approvalBy(operator, request, revision));

const apply = (request: Request): unknown => OPERATORS.map((operator) => approve(operator, request)).at(-1);

/** Returns the replacement of the key of `agent`, which the request names by the id of the key `named`. */
const replacement = (named: string, key: string): Request => ({
  op: 'replace_client_key',
  id: idOf(named),
  key: toBase64Url(keyOf(key)),
  proof: toBase64Url(signatureOf(key, replacementBytes(ZERO_DIGEST, idOf('agent')))),
});

beforeEach(() => {
  bench = new Bench(withThreshold());
  bench.ask('n0', admissionOf('n0', 'agent'));
  apply(replacement('agent', 'renewed'));
});

describe('a change that names a client by the id of its new key', () => {
  it("resumes the client's halt", () => {
    const name = { scope: 'agent', name: idOf('renewed') } as const;
    bench.ask('first', { op: 'halt', ...name });
    expect(apply({ op: 'resume', ...name })).toMatchObject({ status: 'applied', result: { resumed: true } });
  });

  it('cannot be replayed for the client if it was applied before the replacement', () => {
    const resume = { op: 'resume', scope: 'agent', name: idOf('third') } as const;
    for (const name of ['agent', 'third']) bench.ask('first', { op: 'halt', scope: 'agent', name: idOf(name) });
    const { revision } = bench.state;
    apply(resume);
    apply(replacement('agent', 'third'));
    for (const operator of OPERATORS) approve(operator, resume, revision);
    expect(bench.state.tickets.halts.all).toMatchObject([{ name: idOf('agent') }]);
  });

  it.each([
    ['agent', 'renewed'],
    ['renewed', 'agent'],
  ])('has the same subject as one with its id: approvals that name %s are cancelled by %s', (earlier, later) => {
    const forgotten = replacement(earlier, 'stolen');
    const { revision } = bench.state;
    approve('first', forgotten);
    expect(apply(replacement(later, 'third'))).toMatchObject({ status: 'applied' });
    expect(approve('first', forgotten, revision)).toMatchObject({ error: 'STALE_APPROVAL' });
    expect(approve('second', forgotten)).toMatchObject({ status: 'pending' });
  });
});

describe("the operators' revocation of a client", () => {
  const revocation: Request = { op: 'revoke_client', id: idOf('agent') };

  it('cancels the earlier approvals of a replacement, which would admit the client again', () => {
    approve('first', replacement('agent', 'stolen'));
    apply(revocation);
    expect(approve('second', replacement('agent', 'stolen'))).toMatchObject({ status: 'pending' });
    expect(apply(replacement('agent', 'third'))).toMatchObject({ result: { client: { state: 'admitted' } } });
  });

  it('needs new approvals after a replacement', () => {
    approve('first', revocation);
    apply(replacement('agent', 'third'));
    expect(approve('second', revocation)).toMatchObject({ status: 'pending' });
  });
});
