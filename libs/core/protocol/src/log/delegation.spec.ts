import { asciiBytes } from '../bytes';
import type { Millis, NodeId, View } from '../ids';
import { portableHash } from '../portable-hash';
import { utf8Bytes, utf8Text } from '../utf8';
import { canCarryDelegation, delegationFieldBytes, proposalDelegationOf, withDelegation } from './delegation';
import { assembleEnvelope, encodeEnvelopeBody, type Signer } from './envelope';
import { METADATA_BYTES_MAX, type Request } from './request';

const AS = { key: 'a2V5', signature: 'c2ln-_' };
const CLIENT: Signer = { kind: 'client', publicKey: new Uint8Array(32) };

const requestOf = (fields: Partial<Request> = {}): Request => ({
  value: asciiBytes('1'),
  category: 'general',
  priority: 'normal',
  proposer: 'agent',
  metadata: withDelegation(new Uint8Array(0), AS),
  expiresAt: 1 as Millis,
  ...fields,
});

function delegationIn(requests: readonly Request[], signer = CLIENT) {
  const body = { signer, firstNonce: 1n, requests };
  return proposalDelegationOf(assembleEnvelope(portableHash, body, encodeEnvelopeBody(body), new Uint8Array(64)));
}

it.each([
  ['', '{"$as":"a2V5.c2ln-_"}'],
  ['{}', '{"$as":"a2V5.c2ln-_" }'],
  ['{ \n}', '{"$as":"a2V5.c2ln-_"  \n}'],
  ['{ "é" : 1.50 }', '{"$as":"a2V5.c2ln-_", "é" : 1.50 }'],
  ['{"$as":"x.y"}', '{"$as":"a2V5.c2ln-_","$as":"x.y"}'],
])('the metadata %j stays a JSON object with a delegation, and is restored byte for byte', (own, carried) => {
  const metadata = withDelegation(utf8Bytes(own), AS);
  expect(utf8Text(metadata)).toBe(carried);
  expect(JSON.parse(carried)).toHaveProperty('$as');
  expect(metadata.length - utf8Bytes(own).length).toBeLessThanOrEqual(delegationFieldBytes(AS));
  const found = delegationIn([requestOf({ metadata }), requestOf({ metadata: new Uint8Array(0) })]);
  expect(found && { ...found, metadata: utf8Text(found.metadata) }).toEqual({
    as: AS,
    proposer: 'agent',
    metadata: own,
  });
});

it('metadata is no delegation if its request names no proposer', () => {
  expect(delegationIn([requestOf({ proposer: '' })])).toBeUndefined();
});

it.each(['system', 'ballot', 'state'] as const)('an envelope with a request of category %s has none', (category) => {
  expect(delegationIn([requestOf(), requestOf({ category })])).toBeUndefined();
  expect(canCarryDelegation(requestOf({ category }), AS)).toBe(false);
});

it("a gateway's envelope has no delegation", () => {
  expect(
    delegationIn([requestOf()], { kind: 'gateway', nodeId: 'n0' as NodeId, acceptedView: 0 as View }),
  ).toBeUndefined();
});

it.each([
  ['its requests name different proposers', [requestOf(), requestOf({ proposer: 'other' })]],
  ['only a later request has the field', [requestOf({ metadata: asciiBytes('{}') }), requestOf()]],
  ['the field is not the first', [requestOf({ metadata: asciiBytes('{"a":1,"$as":"a.b"}') })]],
  ['the field has no signature', [requestOf({ metadata: asciiBytes('{"$as":"a"}') })]],
  ['the field does not end', [requestOf({ metadata: asciiBytes('{"$as":"a.b') })]],
])('an envelope has no delegation if %s', (_, requests) => {
  expect(delegationIn(requests)).toBeUndefined();
});

it('a request can carry a delegation only if both fit into the limit of its metadata', () => {
  const room = METADATA_BYTES_MAX - delegationFieldBytes(AS);
  const fits = (bytes: number) => canCarryDelegation(requestOf({ metadata: asciiBytes('{'.padEnd(bytes)) }), AS);
  expect([fits(room), fits(room + 1)]).toEqual([true, false]);
});
