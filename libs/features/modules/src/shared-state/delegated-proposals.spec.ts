import { testExecutionVerifier } from '@concordat/consensus/testing';
import { asciiBytes, OUTCOMES, signDelegation, toBase64Url, withDelegation, ZERO_DIGEST } from '@concordat/protocol';
import { admissionBytes, type StateChange } from '@concordat/shared-state';
import { clientOf, keyOf, OperatedLedger, publicOf, SWARM } from '../testing/operators';

const { decided, invalid, refused } = OUTCOMES;

let swarm: OperatedLedger;
let serial = 0;
beforeEach(() => (swarm = new OperatedLedger({ protocol: 6 })));
afterEach(() => jest.restoreAllMocks());

function admit(name: string, fields = {}): void {
  const proof = toBase64Url(keyOf(name).sign(admissionBytes(ZERO_DIGEST, 'node-0', name)));
  const terms = { party: 'node-0', name, key: publicOf(name), proof, role: 'proposer', ...fields } as const;
  swarm.request('node-0', { op: 'admit_client', ...terms });
}
const operate = (request: StateChange['request']) => swarm.approve({ kind: 'state', request }, 'ann', 'ben');

/** Proposes with a session key for `client`, and returns the outcome. `terms` can falsify parts of the delegation. */
function propose(
  client: string,
  terms: Partial<Record<'session' | 'signer' | 'proposer' | 'issuedTo', string>> = {},
  count = 1,
) {
  const { session = `session-${serial++}`, signer = client, proposer = client } = terms;
  const { issuedTo = session } = terms;
  const as = signDelegation(SWARM, { ...keyOf(signer), publicKey: keyOf(client).publicKey }, keyOf(issuedTo).publicKey);
  const fields = { proposer: clientOf(proposer), metadata: withDelegation(new Uint8Array(0), as), count };
  return swarm.execute(session, 'general', asciiBytes('1'), fields).outcomes[0];
}

it("a session key proposes in a closed swarm exactly if its client's key may", () => {
  for (const name of ['dan', 'eve']) admit(name);
  admit('fay', { role: 'reader' });
  operate({ op: 'set_access', closed: true });
  expect(propose('eve', { session: 'running' })).toBe(decided);
  swarm.request('node-0', { op: 'revoke_client', id: clientOf('eve') });
  expect(propose('eve', { session: 'running' })).toBe(invalid);
  expect(['dan', 'ann', 'fay', 'stranger'].map((name) => propose(name))).toEqual([decided, decided, invalid, invalid]);
});

it('an invalid delegation makes a proposal invalid, also in an open swarm without state', () => {
  expect(propose('dan')).toBe(decided);
  expect(propose('dan', { signer: 'eve' })).toBe(invalid);
  expect(propose('dan', { issuedTo: 'another session' })).toBe(invalid);
  expect(propose('eve', { proposer: 'dan' })).toBe(invalid);
});

it("the record of a session key counts against its client's quota", () => {
  admit('dan', { quota: { records: 2 } });
  propose('dan', { signer: 'eve' });
  expect([propose('dan'), propose('dan'), propose('dan')]).toEqual([decided, decided, refused]);
});

it('members verify an invalid delegation once for a whole envelope', () => {
  swarm.checksRestart = false;
  const verify = jest.spyOn(testExecutionVerifier, 'verify');
  expect(propose('dan', { signer: 'eve' }, 100)).toBe(invalid);
  expect(verify).toHaveBeenCalledTimes(1);
});

it('a delegation has no effect before protocol 6', () => {
  swarm = new OperatedLedger({ protocol: 5 });
  admit('dan');
  expect(propose('dan', { signer: 'eve' })).toBe(decided);
  operate({ op: 'set_access', closed: true });
  expect(propose('dan')).toBe(invalid);
});
