import { SIGNATURE_HEADER, endpointsOf } from '@concordat/api';
import { OPERATION_KINDS, parseApprovalsText, parseOperation, type Operation } from '@concordat/protocol';
import { changeRequest } from './change-request';

const approvals = [{ publicKey: new Uint8Array(32), signature: new Uint8Array(64).fill(1) }];

it.each(OPERATION_KINDS)(
  "the client puts an administrative operation in the request body and the operators' signatures in a header (operation type: %s)",
  (kind) => {
    const operation = { kind, nonce: 7, node_id: 'n1', behavior_score: 1 } as Operation;
    const { path, verb, body, headers } = changeRequest(operation, approvals);
    expect(endpointsOf('member')).toContain(verb);
    expect(path).toBe(`/api/v1/${verb.replace('.', '/')}`);
    expect({ kind, ...body }).toEqual(operation);
    expect(body).not.toHaveProperty('kind');
    expect(parseApprovalsText(headers[SIGNATURE_HEADER] ?? '')).toEqual(approvals);
  },
);

it('the client builds an API request body that parses back to the original administrative operation', () => {
  const { body } = changeRequest({ kind: 'leave', nonce: 1, node_id: 'n1', f: 0 }, approvals);
  expect(parseOperation({ kind: 'leave', ...body })).toEqual({ kind: 'leave', nonce: 1, node_id: 'n1', f: 0 });
});
